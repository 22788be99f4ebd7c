package api

import (
	"encoding/binary"
	"hash/fnv"
	"io"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/dump"
)

// TemplateHash is the value of pod-template-hash and the suffix of a ReplicaSet's name: the hash that the real controllers of a
// minor version take of the pod template and, if set, the collision count. It walks the whole template by reflection; keep its result.
func TemplateHash(template *corev1.PodTemplateSpec, collisionCount *int32, minor int) string {
	h := fnv.New32a()
	// Hashed by value: the dump of a pointer would differ.
	_, _ = io.WriteString(h, withFieldsOf(minor, dump.ForHash(asReceived(template))))
	if collisionCount != nil {
		// Eight bytes of which the count fills four: the width is part of the hash upstream computes.
		var b [8]byte
		binary.LittleEndian.PutUint32(b[:], uint32(*collisionCount))
		_, _ = h.Write(b[:])
	}
	return SafeEncode(strconv.FormatUint(uint64(h.Sum32()), 10))
}

// asReceived returns a template as a client has it. The hash covers the fields of a Quantity, which differ between 1.5 and 1500m.
func asReceived(template *corev1.PodTemplateSpec) (received corev1.PodTemplateSpec) {
	data, err := template.Marshal()
	if err != nil || received.Unmarshal(data) != nil {
		return *template
	}
	return received
}
