// Package cli implements the dashpot command, with one file per subcommand.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
)

// errReported makes a command fail without a further message.
var errReported = errors.New("already reported")

// Run executes a command line, including the program name, and returns the exit code.
func Run(ctx context.Context, argv []string, stdin io.Reader, stdout, stderr io.Writer) int {
	root, args := newRoot(), argv[1:] //nolint:contextcheck // cobra passes the context to the commands
	switch program := filepath.Base(argv[0]); {
	case strings.HasPrefix(program, "kubectl_complete-"): // how kubectl completes a plugin
		args = append([]string{cobra.ShellCompRequestCmd}, args...)
	case strings.HasPrefix(program, "kubectl-"):
		root.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl dashpot"}
		for _, cmd := range append([]*cobra.Command{root}, root.Commands()...) {
			cmd.Example = strings.ReplaceAll(cmd.Example, " dashpot ", " kubectl dashpot ")
		}
	}
	root.SetArgs(args)
	root.SetIn(stdin)
	root.SetOut(stdout)
	root.SetErr(stderr)
	if err := root.ExecuteContext(ctx); err != nil {
		if !errors.Is(err, errReported) {
			fmt.Fprintln(stderr, "error:", printableLines(err.Error()))
		}
		return 1
	}
	return 0
}

func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:   "dashpot",
		Short: "Check and migrate autoscaling manifests, and explain scaling decisions",
		Example: `  dashpot lint -f manifests/
  dashpot migrate -f manifests/ --diff
  dashpot get -A
  dashpot explain worker --at 03:12`,
		Version:       "(devel)",
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		root.Version = info.Main.Version
	}
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return fmt.Errorf("%w; see %s --help", err, cmd.CommandPath())
	})
	root.AddCommand(newGet(), newExplain(), newUI(), newMigrate(), newLint(), newSimulate(), newTune())
	return root
}
