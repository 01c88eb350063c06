package cli

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/dashpot-project/dashpot/internal/explain"
	"github.com/dashpot-project/dashpot/internal/web"
)

const uiHelp = `Serve the read-only web page on 127.0.0.1 until Ctrl-C, and open it in $BROWSER
or the default browser. Other users of this machine can read it too.`

const uiExamples = `  # Open the list of all workloads
  dashpot ui

  # Open the chart of one workload
  dashpot ui worker -n shop

  # Only print the address, with a fixed port
  dashpot ui --no-open --port 8080`

type uiCommand struct {
	*connectFlags
	port   uint16
	noOpen bool
}

func newUI() *cobra.Command {
	c := &uiCommand{}
	cmd := &cobra.Command{
		Use: "ui [NAME | KIND/NAME]", Short: "Open the web page with charts and explanations",
		Long: uiHelp + connectHelp, Example: uiExamples, RunE: c.run,
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().Uint16Var(&c.port, "port", 0, "local `port` to listen on (default: any free port)")
	cmd.Flags().BoolVar(&c.noOpen, "no-open", false, "print the address without opening a browser")
	c.connectFlags = addConnectFlags(cmd)
	return cmd
}

func (c *uiCommand) run(cmd *cobra.Command, args []string) error {
	ctx := cmd.Context()
	id, err := c.workload(args)
	if err != nil {
		return err
	}
	dashpot, err := c.connect(ctx)
	if err != nil {
		return err
	}
	defer dashpot.Close()
	page, err := firstPage(ctx, dashpot, id)
	if err != nil {
		return err
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:"+strconv.Itoa(int(c.port)))
	if err != nil {
		return fmt.Errorf("%w; choose another --port", err)
	}
	// The page is rendered here and not proxied, so that it shows the workloads of both
	// components and exposes no other route of a pod. It shows its errors itself.
	mux := http.NewServeMux()
	mux.Handle("/ui/", web.New(dashpot, slog.New(slog.DiscardHandler)))
	mux.Handle("/{$}", http.RedirectHandler("/ui/", http.StatusFound))
	server := &http.Server{Handler: localHostOnly(mux), ReadHeaderTimeout: 10 * time.Second}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })() // Serve reports the outcome

	address := "http://" + listener.Addr().String() + page
	fmt.Fprintln(cmd.OutOrStdout(), address)
	fmt.Fprintln(cmd.ErrOrStderr(), "Press Ctrl-C to stop.")
	if !c.noOpen {
		if err := openBrowser(context.WithoutCancel(ctx), address); err != nil {
			printNotice(cmd.ErrOrStderr(), "cannot start a browser, so open the address yourself: "+err.Error())
		}
	}
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// firstPage returns the path to open. It reads from Dashpot, so that a missing permission or a
// wrong name fails in the terminal.
func firstPage(ctx context.Context, reader explain.Reader, id explain.ID) (string, error) {
	if id.Name == "" {
		_, err := reader.List(ctx, explain.Filter{Limit: 1})
		return "/ui/", err
	}
	if _, err := reader.Explain(ctx, id, time.Time{}, time.Local); err != nil {
		return "", withLookupHint(err, id)
	}
	page := url.URL{Path: "/ui/" + id.Namespace + "/" + id.Name}
	if id.Kind != "" {
		page.RawQuery = "kind=" + id.Kind
	}
	return page.String(), nil
}

// localHostOnly applies the Host check of --decisions=local, which the pod cannot do for this
// server: a web site can point its own name at 127.0.0.1 and then read the responses.
func localHostOnly(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := (&url.URL{Host: r.Host}).Hostname()
		if addr, _ := netip.ParseAddr(host); host != "localhost" && !addr.IsLoopback() {
			http.Error(w, "Open this page as localhost or 127.0.0.1.", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// openBrowser does not wait, because some launchers run until the browser exits.
func openBrowser(ctx context.Context, address string) error {
	program, args := "xdg-open", []string{address}
	switch browser := os.Getenv("BROWSER"); {
	case browser != "":
		program = browser
	case runtime.GOOS == "darwin":
		program = "open"
	case runtime.GOOS == "windows":
		program, args = "rundll32", []string{"url.dll,FileProtocolHandler", address}
	}
	command := exec.CommandContext(ctx, program, args...) //nolint:gosec // the user's own browser
	if err := command.Start(); err != nil {
		return err
	}
	go command.Wait() //nolint:errcheck // the address is already printed
	return nil
}
