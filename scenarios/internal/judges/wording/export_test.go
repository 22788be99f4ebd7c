package wording

// SetReword installs the function through which all messages pass, or removes it if it is nil.
func SetReword(f func(string) string) { reword = f }
