// Programs that were written against a release must keep working. These tests compare the exported
// names of the package with a recorded list, as clients/README.md explains.
package kvorum_test

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
)

const recordedAPIFile = "testdata/public-api.txt"

var record = flag.Bool("record", false, "add the new members of the public API to "+recordedAPIFile)

func TestPublicAPIHasNoMemberGoneOrChanged(t *testing.T) {
	recorded, declared := recordedAPI(), declaredAPI()
	gone := missingLines(recorded, declared)
	if len(gone) == 0 {
		return
	}
	t.Errorf("These members of %s are gone or have changed, so users' programs would break.\n"+
		"Restore them, and give new behavior a new name. Recording does not remove them.\n%s",
		recordedAPIFile, withReplacements(gone, missingLines(declared, recorded)))
}

func TestPublicAPIHasEachMemberRecorded(t *testing.T) {
	if *record {
		all := slices.Concat(recordedAPI(), declaredAPI())
		slices.Sort(all)
		must(0, os.WriteFile(recordedAPIFile, []byte(strings.Join(slices.Compact(all), "\n")+"\n"), 0o644))
	}
	if added := missingLines(declaredAPI(), recordedAPI()); len(added) > 0 {
		t.Errorf("These members are not in %s. If they are meant to be public, record them with\n"+
			"go test -C clients/go -run PublicAPI -record\n  %s", recordedAPIFile, strings.Join(added, "\n  "))
	}
}

func recordedAPI() []string {
	text := string(must(os.ReadFile(recordedAPIFile)))
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
}

func missingLines(wanted, from []string) []string {
	return slices.DeleteFunc(slices.Clone(wanted), func(line string) bool { return slices.Contains(from, line) })
}

// withReplacements shows each line that is gone, followed by the new lines of the same name.
func withReplacements(gone, added []string) string {
	var text []string
	for _, old := range gone {
		text = append(text, "  was: "+old)
		name, _, _ := strings.Cut(old, ": ")
		for _, line := range added {
			if strings.HasPrefix(line, name+": ") {
				text = append(text, "  now: "+line)
			}
		}
	}
	return strings.Join(text, "\n")
}
