package kubectl

// Split divides a command line into the words that ParseWords takes. It understands quotes and backslashes as a shell does.
func Split(line string) ([]string, error) { return split(line) }
