package pod

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/fauxkube/fauxkube/cluster/internal/hosting/turns"
)

// serveDNS answers one query of Go's resolver, which frames it as for TCP because the connection is no net.PacketConn.
func (n *clusterNetwork) serveDNS(c net.Conn) error {
	var size uint16
	if err := binary.Read(c, binary.BigEndian, &size); err != nil {
		return err
	}
	data := make([]byte, size)
	if _, err := io.ReadFull(c, data); err != nil {
		return err
	}
	var m dnsmessage.Message
	if err := m.Unpack(data); err != nil || len(m.Questions) != 1 {
		return err
	}
	m.Response, m.RecursionAvailable, m.Additionals = true, true, nil
	m.RCode, m.Answers = n.lookUp(m.Questions[0])
	data, err := m.Pack()
	if err == nil {
		_, err = c.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(data))), data...))
	}
	return err
}

// lookUp leaves the pod's search list to the simulation.
func (n *clusterNetwork) lookUp(q dnsmessage.Question) (code dnsmessage.RCode, records []dnsmessage.Resource) {
	if q.Type == dnsmessage.TypeAAAA {
		return dnsmessage.RCodeSuccess, nil
	} else if q.Type != dnsmessage.TypeA {
		return dnsmessage.RCodeNotImplemented, nil
	}
	status, body, err := n.ask(context.Background(), turns.SchemeLookup, strings.TrimSuffix(q.Name.String(), "."))
	if err != nil {
		return dnsmessage.RCodeServerFailure, nil
	} else if status == http.StatusNotFound {
		return dnsmessage.RCodeNameError, nil
	}
	for text := range strings.FieldsSeq(string(body)) {
		if ip, _ := netip.ParseAddr(text); ip.Is4() {
			records = append(records, dnsmessage.Resource{Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}, Body: &dnsmessage.AResource{A: ip.As4()}})
		}
	}
	return dnsmessage.RCodeSuccess, records
}
