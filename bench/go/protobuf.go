package main

import (
	"encoding/binary"
	"iter"
)

// message is an encoded protobuf message. The field numbers in this program are those of common/protocol/proto.
type message []byte

func newMessage() message { return make(message, 0, 192) }

func (m message) number(field int, value uint64) message {
	return binary.AppendUvarint(binary.AppendUvarint(m, uint64(field)<<3), value)
}

func (m message) bytes(field int, value []byte) message {
	return appendDelimited(binary.AppendUvarint(m, uint64(field)<<3|2), value)
}

func (m message) text(field int, value string) message { return m.bytes(field, []byte(value)) }

// value is a decoded field: a varint has `number`, and a string or a nested message has `bytes`.
type value struct {
	number uint64
	bytes  message
}

func appendDelimited(to, part []byte) []byte {
	return append(binary.AppendUvarint(to, uint64(len(part))), part...)
}

// cutDelimited splits off a part that has its length before it.
func cutDelimited(m message) (part, rest message) {
	length, size := binary.Uvarint(m)
	m = m[size:len(m):len(m)]
	return m[:length:length], m[length:]
}

// fields yields each field with its number. A malformed message causes a panic.
func (m message) fields() iter.Seq2[int, value] {
	return func(yield func(int, value) bool) {
		for rest := m; len(rest) > 0; {
			key, size := binary.Uvarint(rest)
			if size <= 0 {
				panic("a malformed protobuf key")
			}
			rest = rest[size:]
			var found value
			switch key & 7 {
			case 0:
				found.number, size = binary.Uvarint(rest)
				rest = rest[size:]
			case 1:
				rest = rest[8:]
			case 2:
				found.bytes, rest = cutDelimited(rest)
			case 5:
				rest = rest[4:]
			default:
				panic("an unknown protobuf wire type")
			}
			if !yield(int(key>>3), found) {
				return
			}
		}
	}
}

func (m message) first(wanted int) value {
	for field, found := range m.fields() {
		if field == wanted {
			return found
		}
	}
	return value{}
}

// get returns the first occurrence of a string or a nested message, or nil.
func (m message) get(field int) message { return m.first(field).bytes }

// getNumber returns the first occurrence of a varint, or 0.
func (m message) getNumber(field int) uint64 { return m.first(field).number }
