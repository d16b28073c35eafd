package main

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// A run is a file that bench/run record wrote.
type run struct {
	Command, Commit, Version, Date, Hardware, Etcd string
	Figures                                        map[string][]map[string]float64 // by load, round and field
}

type results struct {
	runs    map[string]run
	missing map[string]bool // runs that lack a figure that was asked for
}

func readResults(folder string) (results, error) {
	all := results{map[string]run{}, map[string]bool{}}
	files, err := filepath.Glob(folder + "/*.json")
	for _, file := range files {
		var each run
		text, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(text, &each)
		}
		if err != nil {
			return all, fmt.Errorf("%s: %w", file, err)
		}
		all.runs[strings.TrimSuffix(filepath.Base(file), ".json")] = each
	}
	return all, err
}

func (r results) median(name, load, field string) figure { return middle(r.rounds(name, load, field)) }

func (r results) max(name, load, field string) figure { return slices.Max(r.rounds(name, load, field)) }

// ratio divides the rates round by round, which cancels changes in the machine's speed.
func (r results) ratio(name, load, other string) figure {
	ours, theirs := r.rounds(name, load, "perSecond"), r.rounds(name, other, "perSecond")
	ratios := make([]figure, min(len(ours), len(theirs)))
	for i := range ratios {
		ratios[i] = ours[i] / theirs[i]
	}
	return middle(ratios)
}

func (r results) rounds(name, load, field string) []figure {
	var values []figure
	for _, round := range r.runs[name].Figures[load] {
		if value, ok := round[field]; ok {
			values = append(values, figure(value))
		}
	}
	if len(values) == 0 {
		r.missing[name] = true
		return []figure{figure(math.NaN())}
	}
	return values
}

func middle(values []figure) figure {
	slices.Sort(values)
	return values[len(values)/2]
}

// A figure is NaN if it wasn't recorded.
type figure float64

func (f figure) String() string {
	value := float64(f)
	if math.IsNaN(value) {
		return "–"
	}
	if value < 10 && value != math.Trunc(value) {
		return strconv.FormatFloat(value, 'f', 2, 64)
	}
	digits := strconv.FormatFloat(value, 'f', 0, 64)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}
