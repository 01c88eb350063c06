// Command demo runs Dashpot against a simulated workload. It needs no cluster or Redis.
// DEMO_SECONDS sets its length, 60 by default.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/term"

	"github.com/dashpot-project/dashpot/internal/demo"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	length := time.Minute
	if text := os.Getenv("DEMO_SECONDS"); text != "" {
		seconds, err := strconv.Atoi(text)
		if err != nil || time.Duration(seconds)*time.Second < demo.MinLength {
			return fmt.Errorf("DEMO_SECONDS is %q; it must be a whole number, at least %d", text, int(demo.MinLength.Seconds()))
		}
		length = time.Duration(seconds) * time.Second
	}
	options := demo.Options{Length: length, Out: os.Stdout}
	if width, height, err := term.GetSize(int(os.Stdout.Fd())); err == nil {
		options.Width, options.Height = width, height
		if term.IsTerminal(int(os.Stdin.Fd())) {
			options.In = os.Stdin
		}
		if width == 0 { // a terminal that does not say, as some serial ones
			options.Width, options.Height = 80, 24
		}
	}
	return demo.Run(ctx, options)
}
