package child

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
)

// The ports handed out lie below the range that systems take for outgoing
// connections (32768 and up on Linux), so that a child that is restarted finds
// its port free. They stay low enough for a Redis Cluster's bus, which listens
// 10000 higher, to be below that range too.
const (
	firstPort = 11000
	lastPort  = firstPort + busOffset
	busOffset = 10000
)

// reservations keeps the sockets of reserve from being closed by the garbage collector.
var reservations sync.Map

// FreePort returns a TCP port on which nothing listens, on any local address.
// No other caller on this machine gets the same port while this process lives.
func FreePort() (int, error) {
	var last error
	for range 200 {
		port := firstPort + rand.IntN(lastPort-firstPort)
		if last = reserve(port); last == nil {
			return port, nil
		}
	}
	return 0, fmt.Errorf("no free port between %d and %d: %w", firstPort, lastPort, last)
}

// reserve uses the UDP port of the same number as a lock between processes: a TCP port
// looks free to a parallel test suite while its server starts or restarts.
func reserve(port int) error {
	lock, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
	if err != nil {
		return err
	}
	if err := errors.Join(probe(port), probe(port+busOffset)); err != nil {
		return errors.Join(err, lock.Close())
	}
	reservations.Store(port, lock)
	return nil
}

func probe(port int) error {
	listener, err := net.Listen("tcp4", fmt.Sprintf(":%d", port))
	if err != nil {
		return err
	}
	return listener.Close()
}
