package kvorum_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"kvorum.dev/kvorum"
)

type sharedCase struct {
	Why, Outcome, Writer, Cursors, Items string
	Calls, Answers                       []string
	Seconds                              float64
}

var table struct {
	Cases   []sharedCase
	Answers map[string]string
}

func init() { must(0, json.Unmarshal(must(os.ReadFile("../cases.json")), &table)) }

func answer(name string) string {
	if text, ok := table.Answers[name]; ok {
		return text
	}
	status, kind, _ := strings.Cut(name, " ")
	return strings.NewReplacer("STATUS", status, "TYPE", kind).Replace(cmp.Or(table.Answers["STATUS "+kind], table.Answers["STATUS TYPE"]))
}

func scripts(answers []string) (all [][]string) {
	if len(answers) == 0 {
		return [][]string{nil}
	}
	for first := range strings.SplitSeq(answers[0], "|") {
		for _, rest := range scripts(answers[1:]) {
			all = append(all, append([]string{first}, rest...))
		}
	}
	return all
}

func TestSharedCases(t *testing.T) {
	for _, c := range table.Cases {
		for _, call := range c.Calls {
			for _, script := range scripts(c.Answers) {
				t.Run(fmt.Sprint(c.Why, "/", call, script), func(t *testing.T) {
					t.Parallel()
					c.check(t, call, script)
				})
			}
		}
	}
}

func (c sharedCase) check(t *testing.T, call string, script []string) {
	var answers, items, cursors []string
	for _, name := range script {
		answers = append(answers, cmp.Or(table.Answers[name+" "+call], answer(name)))
	}
	node, began := startNode(t, answers...), time.Now()
	err := perform(t, node.keyspace(t), call, &items)
	if !strings.HasPrefix(outcome(err), c.Outcome) || time.Since(began).Seconds() < c.Seconds {
		t.Errorf("got %v after %v, want %s", err, time.Since(began), c.Outcome)
	}
	requests, writer := node.requests(), ""
	equal(t, len(requests), len(script))
	for _, r := range requests {
		query := r.URL.Query()
		cursors = append(cursors, cmp.Or(query.Get("cursor"), query.Get("from"), "-"))
		switch query.Get("writer") {
		case "":
			writer += "-"
		case requests[0].URL.Query().Get("writer"):
			writer += "w"
		}
	}
	for _, pair := range [][2]string{{writer, c.Writer}, {strings.Join(cursors, " "), c.Cursors}, {strings.Join(items, " "), c.Items}} {
		equal(t, pair[0], cmp.Or(pair[1], pair[0]))
	}
}

func outcome(err error) string {
	var failure *kvorum.Error
	switch {
	case err == nil:
		return "ok"
	case errors.Is(err, kvorum.ErrOutcomeUnknown):
		return "unknown"
	case errors.Is(err, kvorum.ErrNotFound):
		return "missing"
	case errors.As(err, &failure):
		return "not done: " + failure.Type
	}
	return err.Error()
}

func perform(t *testing.T, shop *kvorum.Keyspace, call string, items *[]string) error {
	ctx := t.Context()
	switch call {
	case "get":
		entry, err := shop.Get(ctx, "a")
		equal(t, string(entry.Value) == "5", err == nil)
		return err
	case "add":
		sum, err := shop.Add(ctx, "a", 1)
		equal(t, sum == 5, err == nil)
		return err
	case "put":
		return errOf(shop.Put(ctx, "a", []byte("5"), kvorum.IfAbsent()))
	case "keyed":
		return errOf(shop.Put(ctx, "a", []byte("5"), kvorum.IdempotencyKey("k")))
	case "delete":
		return shop.Delete(ctx, "a")
	case "atomic":
		return errOf(shop.Atomic(ctx, kvorum.OpPut("a", []byte("5"))))
	case "scan":
		for entry, err := range shop.Scan(ctx, kvorum.Range{}) {
			if *items = append(*items, entry.Key); err != nil {
				return err
			}
		}
		return nil
	}
	options := kvorum.WatchOptions{From: kvorum.FromStart, AllChanges: call == "changes"}
	if call == "watch" {
		options.From = "c0"
	}
	for event, err := range must(shop.Watch(ctx, options)) {
		if *items = append(*items, cmp.Or(event.Key, string(event.Type))); err != nil || event.Key == "end" {
			return err
		}
	}
	return errors.New("the watch has ended without an error")
}
