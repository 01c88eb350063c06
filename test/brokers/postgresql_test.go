package brokers

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dashpot-project/dashpot/internal/redistest/distribution"
	"github.com/dashpot-project/dashpot/internal/scalerhosttest"
)

func TestPostgreSQL(t *testing.T) {
	t.Parallel()
	port := startPostgreSQL(t, "CREATE TABLE jobs AS SELECT n, n > 23 AS done FROM generate_series(1, 30) n;\nALTER USER shop PASSWORD 'for-tests';\n")
	r := newRig(t,
		values{"type": "postgresql", "query": "SELECT count(*) FROM jobs WHERE NOT done", "targetQueryValue": "4"},
		values{"host": "127.0.0.1", "port": port, "userName": "shop", "password": "for-tests", "dbName": "postgres", "sslmode": "disable"})
	r.await(23, 4, true)
	r.secret["password"] = wrongPassword
	r.expectError("password authentication failed")

	r.secret = values{"connection": "postgresql://shop:for-tests@127.0.0.1:" + port + "/postgres?sslmode=disable"}
	r.metadata["activationTargetQueryValue"] = "23"
	r.await(23, 4, false)

	// Both reads run on the same server process, so the connection is reused.
	r.metadata["query"] = "SELECT pg_backend_pid()"
	if first, second := r.read(), r.read(); first.Err != nil || first.Value != second.Value {
		t.Errorf("got %+v, then %+v", first, second)
	}
	r.metadata["query"] = "SELECT n FROM jobs WHERE false"
	r.expectError("no rows")
}

func startPostgreSQL(t *testing.T, setup string) (port string) {
	var packages []distribution.Package
	for _, version := range []string{"15", "16", "17", "18", "14"} {
		packages = append(packages, distribution.Package{Name: "postgresql-" + version})
	}
	cached, err := distribution.Fetch("postgresql", packages...)
	check(t, err)
	run := func(cmd *exec.Cmd) {
		if output, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", cmd, err, output)
		}
	}
	// PostgreSQL does not run as root, and another user can read neither root's cache nor t.TempDir.
	dir, err := os.MkdirTemp("", "dashpot-postgresql-")
	check(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	run(exec.Command("cp", "-a", filepath.Join(cached, "root", "usr"), dir))
	bin, _ := filepath.Glob(filepath.Join(dir, "usr", "lib", "postgresql", "*", "bin"))
	libraries, _ := filepath.Glob(filepath.Join(dir, "usr", "lib", "*-linux-*"))
	command := func(args ...string) *exec.Cmd {
		args[0] = filepath.Join(bin[0], args[0])
		if os.Getuid() == 0 {
			check(t, os.Chown(dir, 65534, 65534))
			args = append([]string{"setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--pdeathsig=keep"}, args...)
		}
		cmd := exec.Command(args[0], args[1:]...)
		cmd.Dir, cmd.Env = dir, []string{"PGDATA=" + filepath.Join(dir, "data"), "LD_LIBRARY_PATH=" + libraries[0]}
		return cmd
	}
	run(command("initdb", "--username=shop", "--auth-host=scram-sha-256", "--no-sync"))
	single := command("postgres", "--single", "postgres")
	single.Stdin = strings.NewReader(setup)
	run(single)
	port = freePort(t)
	scalerhosttest.Serve(t, command("postgres", "-h", "127.0.0.1", "-p", port, "-k", dir), "127.0.0.1:"+port)
	return port
}
