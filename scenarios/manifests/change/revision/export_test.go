package revision

// Root returns the folder or file that has the old version.
func (v *Version) Root() string { return v.root }
