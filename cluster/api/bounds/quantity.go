package bounds

import (
	"bytes"
	"encoding/json"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Parsing or comparing a quantity computes all of its digits: a billion for 1e999999999, and also for 1e-999999999.
const (
	maxExponentDigits = 3
	maxDigits         = 1000
)

func errQuantity() error {
	return Exceeded("a quantity is malformed or enormous: it may have %d digits, and %d in its exponent", maxDigits, maxExponentDigits)
}

// HasEnormousNumber reports whether a part of the text would be too large as a quantity.
func HasEnormousNumber(text string) bool { return len(surplusDigits([]byte(text))) > 0 }

// surplusDigits returns the position of the first digit too many in each number.
func surplusDigits(text []byte) (positions []int) {
	digits, allowed := 0, maxDigits
	for i, c := range text {
		switch {
		case c >= '0' && c <= '9':
			if digits++; digits == allowed+1 {
				positions = append(positions, i)
			}
		case c == 'e' || c == 'E':
			digits, allowed = 0, maxExponentDigits
		case digits > 0 || c != '+' && c != '-':
			digits, allowed = 0, maxDigits
		}
	}
	return positions
}

// Quantities returns an error if decoding JSON would parse an enormous quantity. The same text is harmless in other fields, as in the commit
// hash 1e45678. To tell them apart, it decodes a copy in which a letter replaces one digit of each such number: only quantities mind.
func Quantities(data []byte, decode func([]byte) error) error {
	positions := surplusDigits(data)
	if len(positions) == 0 || !json.Valid(data) {
		return nil
	}
	probe := bytes.Clone(data)
	for _, i := range positions {
		probe[i] = 'z' // It is valid in base64, too.
	}
	if !json.Valid(probe) { // The number had no quotes.
		return errQuantity()
	}
	switch err := decode(probe); {
	case errors.Is(err, resource.ErrFormatWrong), errors.Is(err, resource.ErrSuffix), errors.Is(err, resource.ErrNumeric):
		return errQuantity()
	case err != nil:
		return apierrors.NewBadRequest(err.Error())
	}
	return nil
}
