package scalerhosttest

import (
	"os"
	"regexp"
	"slices"
	"testing"
)

func TestVersionsEqualThoseOfTheKEDABuild(t *testing.T) {
	versions := func(dir string) []string {
		text, err := os.ReadFile(dir + "/go.mod")
		if err != nil {
			t.Fatal(err)
		}
		return regexp.MustCompile(`\S+ v\d\S+`).FindAllString(string(text), -1)
	}
	keda := versions("../../test/e2e/build/keda")
	for _, module := range versions("../../scalerhost") {
		if !slices.Contains(keda, module) {
			t.Errorf("%s is not in test/e2e/build/keda/go.mod; update both modules, or KEDA is compiled twice", module)
		}
	}
}
