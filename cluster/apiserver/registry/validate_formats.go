package registry

import (
	"context"

	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/api/validate"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// format checks a string as a tag +k8s:format of upstream's declarative validation does, such as validate.ShortName.
type format func(ctx context.Context, op operation.Operation, at *field.Path, value, old *string) field.ErrorList

func checkFormat(f format, value string, at *field.Path) field.ErrorList {
	return f(context.Background(), operation.Operation{}, at, &value, nil)
}

func requiredFormat(f format, value string, at *field.Path) field.ErrorList {
	if value == "" {
		return field.ErrorList{field.Required(at, "")}
	}
	return checkFormat(f, value, at)
}

// driverFormat is that of a driver's name.
func driverFormat(ctx context.Context, op operation.Operation, at *field.Path, value, old *string) field.ErrorList {
	return append(validate.LongNameCaseless(ctx, op, at, value, old), validate.MaxLength(ctx, op, at, value, old, 63)...)
}
