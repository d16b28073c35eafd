package kvorum_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"kvorum.dev/kvorum"
)

type sharedCase struct {
	Why, Outcome, Writer, Cursors, Items, Asked, Lines, Names string
	Calls, Answers, Sends                                     []string
	Endpoints                                                 int
	Seconds, Timeout                                          float64
	GivesUpAfter                                              *float64
}

var table struct {
	ReservedHeaders []string
	Cases           []sharedCase
	Answers         map[string]string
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
	for name, transport := range transports(t) {
		for _, c := range table.Cases {
			for _, call := range c.Calls {
				for _, script := range scripts(c.Answers) {
					t.Run(fmt.Sprint(name, "/", c.Why, "/", call, script), func(t *testing.T) {
						t.Parallel()
						c.check(t, transport, call, script)
					})
				}
			}
		}
	}
}

func (c sharedCase) check(t *testing.T, transport http.RoundTripper, call string, script []string) {
	var answers, items []string
	for _, name := range script {
		answers = append(answers, cmp.Or(table.Answers[name+" "+call], answer(name)))
	}
	node := startNode(t, answers...)
	config := kvorum.Config{
		Endpoints: []string{node.url},
		Timeout:   min(seconds(c.Timeout), time.Minute), // the client takes no longer one
		Headers:   http.Header{"X-Gateway-Key": {"open"}},
		Transport: transport,
	}
	for len(config.Endpoints) < c.Endpoints {
		config.Endpoints = append(config.Endpoints, serve(t, node))
	}
	shop, began, calls := connect(t, config), time.Now(), 1
	if c.GivesUpAfter != nil {
		ctx, cancel := context.WithCancel(t.Context())
		wait := start(func() error { return perform(ctx, t, shop, call, &items) })
		await(t, func() bool { return len(node.requests()) > 0 })
		time.AfterFunc(seconds(*c.GivesUpAfter), cancel)
		is(t, wait(), context.Canceled)
		calls = len(script) - 1
	}
	for range calls {
		err := perform(t.Context(), t, shop, call, &items)
		if !strings.HasPrefix(outcome(err), c.Outcome) || time.Since(began) < seconds(c.Seconds) {
			t.Errorf("got %v after %v, want %s", err, time.Since(began), c.Outcome)
		}
		if c.Names != "" && !strings.Contains(fmt.Sprint(err), `"`+c.Names+`"`) {
			t.Errorf("the error %v doesn't name the key %s", err, c.Names)
		}
	}
	equalIfGiven(t, strings.Join(items, " "), c.Items)
	equal(t, len(node.requests()), len(script))
	if call == "transact" {
		equal(t, node.requests()[0].Header.Get("Kvorum-Want-Deadline"), "true")
	}
	c.checkRequests(t, node.requests())
}

func (c sharedCase) checkRequests(t *testing.T, requests []request) {
	var writer, asked string
	var cursors, lines []string
	for _, r := range requests {
		query := r.URL.Query()
		equal(t, r.Header.Get("X-Gateway-Key"), "open")
		equal(t, strings.HasPrefix(r.UserAgent(), "kvorum"), true)
		if query.Get("from") == "start" {
			equal(t, r.Header.Get("Prefer"), "resumable-list")
		}
		cursors = append(cursors, cmp.Or(query.Get("cursor"), query.Get("from"), "-"))
		switch query.Get("writer") {
		case "":
			writer += "-"
		case requests[0].URL.Query().Get("writer"):
			writer += "w"
		}
		if r.Host == requests[0].Host {
			asked += "a"
		} else {
			asked += "b"
		}
		if r.Method == http.MethodPost {
			lines = append(lines, keysIn(r.body))
		}
	}
	for _, pattern := range c.Sends {
		if body := requests[len(requests)-1].body; !regexp.MustCompile(pattern).MatchString(body) {
			t.Errorf("the client has sent %s, want %s in it", body, pattern)
		}
	}
	equalIfGiven(t, writer, c.Writer)
	equalIfGiven(t, strings.Join(cursors, " "), c.Cursors)
	equalIfGiven(t, strings.Join(lines, " "), c.Lines)
	if c.Asked != "" && !regexp.MustCompile("^(?:"+c.Asked+")$").MatchString(asked) {
		t.Errorf("the client has asked %s, want %s", asked, c.Asked)
	}
}

func seconds(count float64) time.Duration { return time.Duration(count * float64(time.Second)) }

func equalIfGiven(t *testing.T, got, want string) {
	t.Helper()
	equal(t, got, cmp.Or(want, got))
}

// keysIn returns the keys of a batch, with commas between them.
func keysIn(body string) string {
	var keys []string
	for _, op := range parseLines(body) {
		keys = append(keys, op.Key)
	}
	return strings.Join(keys, ",")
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

func perform(ctx context.Context, t *testing.T, shop *kvorum.Keyspace, call string, items *[]string) error {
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
	case "keeping":
		return errOf(shop.Atomic(ctx, kvorum.OpPut("a", []byte("5"), kvorum.KeepTTL())))
	case "transact":
		return shop.Transact(ctx, func(tx *kvorum.Tx) error {
			value, err := tx.Get("a")
			tx.Put("a", value)
			return err
		})
	case "recreate":
		return shop.Transact(ctx, func(tx *kvorum.Tx) error {
			value, err := tx.Get("a")
			tx.Delete("a")
			tx.Put("a", nil)
			tx.Put("a", value)
			tx.Delete("b")
			tx.Put("b", value, kvorum.KeepTTL())
			return err
		})
	case "batch", "large batch":
		ops := []kvorum.Op{kvorum.OpPut("a", []byte("5")), kvorum.OpPut("b", []byte("5"))}
		if call == "large batch" {
			ops = []kvorum.Op{ops[0], kvorum.OpPut("large", make([]byte, 1<<20+1)), ops[1]}
		}
		results, err := shop.Batch(ctx, ops...)
		for _, result := range results {
			if result.Err == nil {
				*items = append(*items, result.Key)
			}
		}
		return err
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
