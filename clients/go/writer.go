package kvorum

import (
	"crypto/rand"
	"strconv"
	"sync"
)

// A writer numbers the writes of one call after the other. A shard recognises a repeat by it.
type writer struct {
	id     string
	number int64
}

func (w *writer) next() string {
	w.number++
	return w.id + "." + strconv.FormatInt(w.number, 10)
}

// A shard keeps a record for each writer, so the one that was returned last is lent first.
type writers struct {
	mu   sync.Mutex
	idle []*writer
}

func (ws *writers) borrow() (w *writer) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if last := len(ws.idle) - 1; last >= 0 {
		w, ws.idle = ws.idle[last], ws.idle[:last]
		return w
	}
	id := make([]byte, 16)
	rand.Read(id)
	return &writer{id: base64URL.EncodeToString(id)}
}

func (ws *writers) giveBack(w *writer) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	ws.idle = append(ws.idle, w)
}
