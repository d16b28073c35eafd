package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
)

func TestAnyKeysAreDistinctAndNotOnlyNeighbours(t *testing.T) {
	pairs := map[[2]string]bool{}
	for range 1000 {
		pair := anyKeys(2, 4)
		if pair[0] == pair[1] {
			t.Fatal("a key is drawn twice:", pair)
		}
		pairs[[2]string(pair)] = true
	}
	if len(pairs) != 12 {
		t.Errorf("%d of 12 pairs were drawn", len(pairs))
	}
}

func TestATransferIsOneBatchOfTwoAddsAndFailsWithIt(t *testing.T) {
	for status, fails := range map[int]bool{200: false, 412: true, 503: true} {
		requests := make(chan []string, 1)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			requests <- []string{r.RequestURI, string(body)}
			w.WriteHeader(status)
			io.WriteString(w, `{"lines":2,"failed":0}`+"\n")
		}))
		defer server.Close()
		clients, err := dial(server.URL+"/kv/bank", "?atomic=true", 1, false)
		if err != nil {
			t.Fatal(err)
		}
		if err := clients[0].transfer("a", "b"); (err != nil) != fails {
			t.Errorf("status %d: %v", status, err)
		}
		want := []string{"/kv/bank?atomic=true", `{"op":"add","key":"a","by":-1}` + "\n" + `{"op":"add","key":"b","by":1}` + "\n"}
		if got := <-requests; !slices.Equal(got, want) {
			t.Errorf("sent %q", got)
		}
	}
}
