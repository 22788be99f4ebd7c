// Package authority is the certificate authority that built programs find in ca.crt. Its key is fixed and public, so that runs repeat.
// Nothing outside of a simulation may trust it.
package authority

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"strings"
	"time"
)

// PEM returns the authority's certificate.
func PEM() []byte { return sign(root()) }

// Issue returns a server's certificate and key for DNS names and IP addresses. The names must be ASCII.
func Issue(names ...string) (certPEM, keyPEM []byte) {
	c, key := template("server", names)
	c.KeyUsage, c.ExtKeyUsage = x509.KeyUsageDigitalSignature, []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	for _, name := range names {
		if ip := net.ParseIP(name); ip != nil {
			c.IPAddresses = append(c.IPAddresses, ip)
		} else {
			c.DNSNames = append(c.DNSNames, name)
		}
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		panic(err)
	}
	return sign(c, key), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
}

func root() (*x509.Certificate, ed25519.PrivateKey) {
	c, key := template("kubernetes", nil)
	c.IsCA, c.BasicConstraintsValid, c.KeyUsage = true, true, x509.KeyUsageCertSign
	c.SubjectKeyId = c.SerialNumber.Bytes() // The default depends on the version of Go in a program's go.mod.
	return c, key
}

func template(subject string, names []string) (*x509.Certificate, ed25519.PrivateKey) {
	seed := sha256.Sum256([]byte(subject + " " + strings.Join(names, " ")))
	return &x509.Certificate{
		SerialNumber: new(big.Int).SetBytes(seed[:8]), Subject: pkix.Name{CommonName: subject},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC),
	}, ed25519.NewKeyFromSeed(seed[:])
}

func sign(c *x509.Certificate, key ed25519.PrivateKey) []byte {
	parent, parentKey := root()
	der, err := x509.CreateCertificate(nil, c, parent, key.Public(), parentKey) // Ed25519 needs no random numbers.
	if err != nil {
		panic(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}
