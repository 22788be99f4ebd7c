package process

import "syscall"

// attributes gives the program a process group, and ends it even if Fauxkube is killed.
func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
