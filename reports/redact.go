package reports

import "reflect"

// Redact replaces each text in the report by the result of f, to remove confidential values. Codes, verdicts and other
// enumerations stay as they are.
func (r *Report) Redact(f func(string) string) {
	redact(reflect.ValueOf(r).Elem(), f)
	redact(reflect.ValueOf(&r.added).Elem(), f)
}

// redact walks all exported fields, so that it also covers fields that are added later. It copies slices and maps before it changes
// them, because a report may share them with the scenario.
func redact(v reflect.Value, f func(string) string) {
	switch v.Kind() {
	case reflect.String:
		if v.Type() == reflect.TypeFor[string]() {
			v.SetString(f(v.String()))
		}
	case reflect.Pointer:
		if !v.IsNil() {
			redact(v.Elem(), f)
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[Place]() { // A path is no value of an object, and is useless if a part of it is hidden.
			return
		}
		for field, value := range v.Fields() {
			if field.IsExported() {
				redact(value, f)
			}
		}
	case reflect.Slice:
		if v.Len() > 0 {
			v.Set(reflect.AppendSlice(reflect.Zero(v.Type()), v))
		}
		for i := range v.Len() {
			redact(v.Index(i), f)
		}
	case reflect.Map:
		if v.IsNil() {
			return
		}
		changed := reflect.MakeMap(v.Type())
		for key, value := range v.Seq2() {
			newKey, newValue := reflect.New(key.Type()).Elem(), reflect.New(value.Type()).Elem()
			newKey.Set(key)
			newValue.Set(value)
			redact(newKey, f)
			redact(newValue, f)
			changed.SetMapIndex(newKey, newValue)
		}
		v.Set(changed)
	}
}
