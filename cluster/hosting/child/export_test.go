package child

// ID is that of the process on the host.
func (p *Process) ID() int { return p.command.Process.Pid }
