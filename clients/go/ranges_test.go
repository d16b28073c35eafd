package kvorum_test

import (
	"iter"
	"strings"
	"testing"
	"time"

	"kvorum.dev/kvorum"
)

func jsonLines(rows ...string) string {
	return answer("no lines") + strings.Join(append(rows, ""), "\n")
}

func (n *scriptedNode) parameters(name string) (values []string) {
	for _, r := range n.requests() {
		values = append(values, r.URL.Query().Get(name))
	}
	return values
}

func collect[T any](items iter.Seq2[T, error]) (all []T, _ error) {
	for item, err := range items {
		if err != nil {
			return all, err
		}
		all = append(all, item)
	}
	return all, nil
}

func TestADeletionFollowsCursorsWithoutAWriter(t *testing.T) {
	node := startNode(t, jsonLines(`{"deleted":2,"cursor":"c1"}`), answer("503 busy"), jsonLines(`{"deleted":3}`))
	equal(t, must(node.keyspace(t).DeleteRange(t.Context(), kvorum.Range{Prefix: "a"})), 5)
	equal(t, node.parameters("cursor"), []string{"", "c1", "c1"})
	equal(t, node.parameters("prefix64"), []string{"YQ", "YQ", "YQ"})
	equal(t, node.parameters("writer"), []string{"", "", ""})
}

func TestADeletionThatFailsIsNotRepeated(t *testing.T) {
	for _, c := range []struct {
		answers []string
		outcome string
	}{
		{[]string{answer("break")}, "unknown"},
		{[]string{answer("504 outcome-unknown")}, "unknown"},
		{[]string{answer("empty success")}, "unknown"},
		{[]string{jsonLines(`{"deleted":2,"cursor":"c1"}`), answer("403 forbidden")}, "unknown"},
		{[]string{jsonLines(`{"deleted":0,"cursor":"c1"}`), answer("403 forbidden")}, "not done: forbidden"},
	} {
		node := startNode(t, append(c.answers, jsonLines(`{"deleted":1}`))...)
		equal(t, outcome(errOf(node.keyspace(t).DeleteRange(t.Context(), kvorum.Range{Prefix: "a"}))), c.outcome)
		equal(t, len(node.requests()), len(c.answers))
	}
}

func TestOnlyDeleteAllKeysDeletesEverything(t *testing.T) {
	node := startNode(t, jsonLines(`{"deleted":9}`))
	shop := node.keyspace(t)
	for _, r := range []kvorum.Range{{}, {Start: "a"}, {End: "z"}, {Prefix: "a", Limit: 1}} {
		equal(t, errOf(shop.DeleteRange(t.Context(), r)) != nil, true)
	}
	equal(t, must(shop.DeleteAllKeys(t.Context())), 9)
	equal(t, node.parameters("all"), []string{"true"})
}

func TestACountRepeatsALostPartAndCountsItOnce(t *testing.T) {
	node := startNode(t, jsonLines(`{"count":2,"bytes":20}`, `{"cursor":"c1"}`), answer("break"), jsonLines(),
		jsonLines(`{"count":1,"by`), jsonLines(`{"count":1,"bytes":5}`))
	equal(t, must(node.keyspace(t).Count(t.Context(), kvorum.Range{})), kvorum.Count{Keys: 3, ValueBytes: 25})
	equal(t, node.parameters("cursor"), []string{"", "c1", "c1", "c1", "c1"})
}

func TestAFolderThatSpansAnswersHasOneCount(t *testing.T) {
	a, b, sum := `{"folder":"a/","count":1,"bytes":2}`, `{"folder":"b/","count":1,"bytes":2}`, `{"count":1,"bytes":2}`
	node := startNode(t, jsonLines(a, b, sum, `{"cursor":"c1"}`), jsonLines(sum, `{"cursor":"c2"}`), jsonLines(b, sum))
	equal(t, must(collect(node.keyspace(t).CountFolders(t.Context(), kvorum.Range{}, "/"))),
		[]kvorum.Count{{Folder: "a/", Keys: 1, ValueBytes: 2}, {Folder: "b/", Keys: 2, ValueBytes: 4}})
}

func TestAnIncompleteSnapshotIsAnErrorBeforeAnyEntry(t *testing.T) {
	node := startNode(t, jsonLines(`{"key":"a","count":1}`, `{"cursor":"c1"}`))
	shop, snapshot := node.keyspace(t), kvorum.Range{Snapshot: true}
	entries, err := collect(shop.Scan(t.Context(), snapshot))
	equal(t, entries, nil)
	is(t, err, kvorum.ErrSnapshotIncomplete)
	is(t, errOf(shop.Count(t.Context(), snapshot)), kvorum.ErrSnapshotIncomplete)
	equal(t, node.parameters("snapshot"), []string{"true", "true"})
}

func TestAWaitGoesOnAfterTheLossOfItsNode(t *testing.T) {
	node := startNode(t, answer("break"), answer("412 precondition-failed"), answer("ok put"))
	must(node.keyspace(t).Put(t.Context(), "a", nil, kvorum.IfAbsent(), kvorum.Wait(time.Hour)))
	equal(t, node.parameters("wait"), []string{"50000ms", "1ms", "50000ms"})
	writers := node.parameters("writer")
	equal(t, writers[0] == writers[1] && writers[1] != writers[2], true)
}

func TestThe404OfAProxyIsNoMissingKeyForAHead(t *testing.T) {
	equal(t, outcome(errOf(startNode(t, answer("404 proxy")).keyspace(t).Head(t.Context(), "a"))), "not done: ")
}
