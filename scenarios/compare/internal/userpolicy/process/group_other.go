//go:build !unix

package process

import (
	"os"
	"syscall"
)

func attributes() *syscall.SysProcAttr { return nil }

// killGroup kills only the program itself, because this system has no process groups.
func killGroup(p *os.Process) error { return p.Kill() }
