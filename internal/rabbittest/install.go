package rabbittest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/dashpot-project/dashpot/internal/redistest/distribution"
)

const erlangPackages = `erlang-base erlang-asn1 erlang-crypto erlang-eldap erlang-ftp erlang-inets erlang-mnesia
	erlang-os-mon erlang-parsetools erlang-public-key erlang-runtime-tools erlang-snmp erlang-ssl
	erlang-syntax-tools erlang-tftp erlang-tools erlang-xmerl`

// installation holds the directories of the unpacked packages.
type installation struct{ bin, plugins, libraries string }

func install() (installation, error) {
	dir, err := distribution.Fetch("rabbitmq", distribution.Package{Name: "rabbitmq-server", Parts: strings.Fields(erlangPackages)})
	if err != nil {
		return installation{}, err
	}
	find := func(pattern string) string {
		matches, globErr := filepath.Glob(filepath.Join(dir, "root", "usr", "lib", pattern))
		if len(matches) == 0 {
			err = errors.Join(err, globErr, fmt.Errorf("the packages in %s have no %s", dir, pattern))
			return ""
		}
		return matches[0]
	}
	found := installation{find("erlang/erts-*/bin"), find("rabbitmq/lib/*/plugins"), find("*-linux-*")}
	return found, err
}

// environment replaces the packages' start scripts, which have absolute paths. All state
// goes to dir.
func (i installation) environment(dir string) []string {
	return []string{
		"PATH=" + i.bin + ":" + os.Getenv("PATH"), "LD_LIBRARY_PATH=" + i.libraries, "HOME=" + dir, "LANG=C.UTF-8",
		"ROOTDIR=" + filepath.Join(i.bin, "..", ".."), "BINDIR=" + i.bin, "EMU=beam", "PROGNAME=erlexec", "ERL_LIBS=" + i.plugins,
		"ERL_EPMD_ADDRESS=127.0.0.1",
		// One scheduler that does not spin, because tests share few cores.
		"ERL_AFLAGS=+S 1 +sbwt none +sbwtdcpu none +sbwtdio none -start_epmd false -kernel inet_dist_use_interface {127,0,0,1} -syslog logger [] -syslog syslog_error_logger false",
		"SYS_PREFIX=" + dir, "RABBITMQ_NODENAME=rabbit@localhost", "RABBITMQ_PLUGINS_DIR=" + i.plugins, "RABBITMQ_LOGS=-",
		"RABBITMQ_CONFIG_FILE=" + filepath.Join(dir, "rabbitmq.conf"),
	}
}
