// Package metadata reads typed values from trigger metadata, a flat map of strings.
//
// A Key describes one entry: its names, type, default and valid values. Parsing, error
// messages and the reference documentation all use it. A Map collects problems as it
// reads, so that one error lists them all:
//
//	m := metadata.New(trigger.Metadata)
//	list := m.Text(listName)
//	length := m.Number(listLength)
//	m.Finish(keys)
//	return m.Err(), m.Warnings()
package metadata
