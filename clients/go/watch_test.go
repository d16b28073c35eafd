package kvorum_test

import (
	"bytes"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kvorum.dev/kvorum"
)

func TestASecondLoopOverAWatchGoesOn(t *testing.T) {
	node := startNode(t, answer("change"), answer("ok watch"))
	events := must(node.keyspace(t).Watch(t.Context(), kvorum.WatchOptions{From: "c0"}))
	for _, want := range []string{"a", "end"} {
		for event, err := range events {
			equal(t, must(event, err).Key, want)
			break
		}
	}
	equal(t, node.requests()[1].URL.Query().Get("from"), "c1")
}

func TestTheCursorOfAListStaysInTheClientAndANewListIsLogged(t *testing.T) {
	var log bytes.Buffer
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(&log, nil)))
	page := answer("page of a list")
	node := startNode(t, page, answer("410 history-gone"), page, answer("whole list"))
	for event, err := range must(node.keyspace(t).Watch(t.Context(), kvorum.WatchOptions{From: kvorum.FromStart, Cursors: true})) {
		if must(event, err).Type == kvorum.EventCursor {
			equal(t, event.Cursor, "c1")
			break
		}
	}
	equal(t, strings.Count(log.String(), "lists its keys again"), 1)
}

func TestAWatchWaitsForASlowConsumerButNotForASilentNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var requests []*http.Request
		shop := connect(t, kvorum.Config{Transport: roundTripperFunc(func(r *http.Request) (*http.Response, error) {
			requests = append(requests, r)
			return parseEndlessResponse(answer("change"), r)
		})})
		var times []time.Time
		for event, err := range must(shop.Watch(t.Context(), kvorum.WatchOptions{From: "c0"})) {
			must(event, err)
			if times = append(times, time.Now()); len(times) == 2 {
				break
			}
			time.Sleep(time.Hour)
			is(t, requests[0].Context().Err(), nil)
		}
		equal(t, times[1].Sub(times[0]).Round(time.Second), time.Hour+15*time.Second)
	})
}
