// Command licenses writes THIRD_PARTY_LICENSES.md: the modules linked into the scaler and the
// adapter, and their license texts.
//
//	cd tools/release && go run ./licenses
//
// An unrecognized license is an error: review it, then add it to kindOf.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
)

// fileName is the file's, in the root of the checkout.
const fileName = "THIRD_PARTY_LICENSES.md"

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Args[1:], os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, "licenses:", err)
		os.Exit(1) //nolint:gocritic // the context ends with this process
	}
}

func run(ctx context.Context, args []string, stderr io.Writer) error {
	flags := flag.NewFlagSet("licenses", flag.ContinueOnError)
	flags.SetOutput(stderr)
	source := flags.String("source", "../..", "the checkout")
	host := flags.Bool("scaler-host", false, "write the scaler host's file, into bin/licenses")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if *host {
		return writeScalerHost(ctx, *source)
	}
	text, err := generate(ctx, *source)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(*source, fileName), []byte(text), 0o644) //nolint:gosec // part of the checkout, for everybody
}

// writeScalerHost writes the file for the scaler host's image. It is too large to commit.
func writeScalerHost(ctx context.Context, source string) error {
	linked, err := linkedModules(ctx, filepath.Join(source, "scalerhost"), ".")
	if err != nil {
		return err
	}
	text, err := page(linked)
	if err != nil {
		return err
	}
	text = strings.Replace(text, "The scaler and the adapter include", "The scaler host includes", 1)
	dir := filepath.Join(source, "bin", "licenses")
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, fileName), []byte(text), 0o644) //nolint:gosec // public text
}

// generate returns the file for a checkout.
func generate(ctx context.Context, source string) (string, error) {
	linked, err := linkedModules(ctx, source, "./cmd/scaler", "./cmd/adapter")
	if err != nil {
		return "", err
	}
	return page(linked)
}
