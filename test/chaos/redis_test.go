package main

import "testing"

func TestParseRole(t *testing.T) {
	for _, test := range []struct {
		answer []any
		want   role
	}{
		{[]any{"master", int64(10), []any{}}, role{primary: true}},
		{[]any{"slave", "127.0.0.1", int64(7000), "connected", int64(10)}, role{follows: "7000"}},
		{[]any{"slave", "127.0.0.1", int64(7000), "sync", int64(-1)}, role{}},
		{[]any{"sentinel", []any{"dashpot"}}, role{}},
	} {
		if got := parseRole(test.answer); got != test.want {
			t.Errorf("%v: %+v, want %+v", test.answer, got, test.want)
		}
	}
}

func TestListsNode(t *testing.T) {
	const nodes = `a1 127.0.0.1:7000@17000 myself,master - 0 1 1 connected 0-5460
b2 127.0.0.1:7001@17001,host slave a1 0 1 1 connected
c3 127.0.0.1:7002@17002 master,fail? - 0 1 1 connected 5461-10922
d4 127.0.0.1:7003@17003 master - 0 1 1 disconnected 10923-16383
`
	for _, test := range []struct {
		port, bus, is string
		want          bool
	}{
		{"7000", "17000", "master", true},
		{"7000", "17000", "slave", false},
		{"7000", "17001", "master", false}, // not by the address that it announces
		{"7001", "17001", "slave", true},
		{"7002", "17002", "master", false}, // taken for failed
		{"7003", "17003", "master", false}, // not connected
		{"7004", "17004", "master", false},
	} {
		if got := listsNode(nodes, test.port, test.bus, test.is); got != test.want {
			t.Errorf("a %s at %s@%s: %v, want %v", test.is, test.port, test.bus, got, test.want)
		}
	}
}
