package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// Counts answers by load and status, for all threads.
type answers struct {
	requests, writtenBytes, failures atomic.Int64
	mutex                            sync.Mutex
	counts                           map[string]int
}

// Returns how many such answers there have been.
func (a *answers) count(load, status string) int {
	row := fmt.Sprintf("%-11s %-24s", load, status)
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.counts[row]++
	return a.counts[row]
}

// Prints the first of its kind at once, so that its place among the samples shows when it came.
func (a *answers) unexpected(load, status, detail string) {
	a.failures.Add(1)
	if a.count(load, status+" (unexpected)") == 1 {
		fmt.Printf("! %s, %s: %s\n", load, status, strings.TrimSpace(detail))
	}
}

func (a *answers) print() {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	fmt.Printf("\n%-11s %-24s %8s\n", "load", "answer", "count")
	for _, row := range slices.Sorted(maps.Keys(a.counts)) {
		fmt.Printf("%s %8d\n", row, a.counts[row])
	}
	fmt.Printf("%d MiB of values were written\n\n", a.writtenBytes.Load()>>20)
}
