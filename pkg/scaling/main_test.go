package scaling

import (
	"cmp"
	"flag"
	"log"
	"os"
	"testing"
)

// TestMain makes property tests repeatable. -rapid.seed or RAPID_SEED overrides the seed,
// and 0 picks a random one.
func TestMain(m *testing.M) {
	if err := flag.Set("rapid.seed", cmp.Or(os.Getenv("RAPID_SEED"), "1")); err != nil {
		log.Fatal(err)
	}
	m.Run()
}
