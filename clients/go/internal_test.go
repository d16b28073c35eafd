package kvorum

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"testing"
	"time"
)

func TestOverlappingWaitsCountOnceAndAnAnswerEndsTheSilence(t *testing.T) {
	start, e := time.Now(), &endpoint{}
	at := func(millis time.Duration) time.Time { return start.Add(millis * time.Millisecond) }
	expect := func(now time.Time, want bool) {
		t.Helper()
		if got := e.isSilent(now); got != want {
			t.Errorf("after %v, isSilent is %t", now.Sub(start), got)
		}
	}
	e.beginAttempt(at(0))
	e.beginAttempt(at(100))
	e.endAttempt(at(600))
	e.endAttempt(at(700))
	expect(at(5000), false)
	e.beginAttempt(at(5000))
	expect(at(5299), false)
	expect(at(5300), true)
	e.heardAt(at(5400))
	expect(at(6399), false)
}

func TestARateLimitMakesBatchesSmallAgain(t *testing.T) {
	var size batchSize
	now := time.Now()
	for second := range time.Duration(100) {
		size.learn(now.Add(second*1001*time.Millisecond), 40, nil)
	}
	before := size.get()
	size.learn(now, 1, &Error{Status: http.StatusTooManyRequests})
	if before != 10 || size.get() != 1 {
		t.Errorf("the size is %d at 40 calls a second, and %d after a 429", before, size.get())
	}
}

func TestAWriteInDoubtIsNotRepeatedOnceEitherClockSaysThatItIsTooLate(t *testing.T) {
	client, err := New(Config{Endpoints: []string{"never-reached"}, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	now, longAgo := instantOf(time.Now()), instantOf(time.Now().Add(-maxDoubt-time.Second))
	for name, test := range map[string]struct {
		doubtSince instant
		want       error
	}{
		"no time has passed":          {now, nil},
		"the machine was suspended":   {instant{now.monotonic, longAgo.wall}, errTooLateToRepeat},
		"the wall clock was set back": {instant{longAgo.monotonic, now.wall}, errTooLateToRepeat},
	} {
		c := client.Keyspace("default").newCall(t.Context(), request{isWrite: true, isIdempotent: true})
		c.inDoubt, c.doubtSince = true, test.doubtSince
		if err := c.awaitRetry(t.Context(), &Error{Status: http.StatusGatewayTimeout}); !errors.Is(err, test.want) {
			t.Errorf("%s: got the error %v, want %v", name, err, test.want)
		}
	}
	if now.wall != now.wall.Round(0) {
		t.Error("the wall time has a monotonic reading, which Sub would prefer")
	}
}

func FuzzALineKeepsItsBytes(f *testing.F) {
	for b := range 256 {
		f.Add([]byte{'a', byte(b), byte(b), 'z'})
	}
	f.Add([]byte("naïve \u2028 \"\\"))
	f.Fuzz(func(t *testing.T, value []byte) {
		var r row
		err := json.Unmarshal(OpPut(string(value), value).appendLine(nil), &r)
		if entry := r.entry(); err != nil || entry.Key != string(value) || !bytes.Equal(entry.Value, value) {
			t.Errorf("got %+v and the error %v", entry, err)
		}
	})
}

func FuzzAPlainRowIsReadAsJSON(f *testing.F) {
	for _, line := range []string{
		`{"status":201,"etag":"\"8\""}` + "\n", `{"status":200,"etag":"\"8\"","value":"Ada"}` + "\n",
		`{"key":"a","value":"","etag":"\"8\""}` + "\n", `{"type":"put","key":"a","value64":"AP8","etag":"\"8\""}`,
	} {
		if !new(row).parsePlain([]byte(line)) {
			f.Errorf("%q doesn't count as plain", line)
		}
		for at := range line {
			f.Add(line[:at])
			for _, other := range []string{"", "7", `"`, `\`, `\"`, `\n`, "\x00", "\xff", "é"} {
				f.Add(line[:at] + other + line[at+1:])
			}
		}
	}
	f.Fuzz(func(t *testing.T, line string) {
		var got, want row
		gotErr, wantErr := got.parse([]byte(line)), json.Unmarshal([]byte(line), &want)
		if (gotErr == nil) != (wantErr == nil) || got.Status != want.Status || got.Type != want.Type || !reflect.DeepEqual(got.entry(), want.entry()) {
			t.Errorf("got %+v and %v, want %+v and %v", got, gotErr, want, wantErr)
		}
	})
}
