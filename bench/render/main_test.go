package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const row = `{{.a.Commit}} | {{median "a" "put" "perSecond"}} | {{max "a" "put" "perSecond"}} | {{ratio "a" "put" "etcd" | bar "HTTP" "puts"}}`

func TestPageChartAndAltTextShowTheMedianOfTheRoundsRatios(t *testing.T) {
	checkout(t, row)
	must(t, render(write))
	must(t, render(compare))
	contains(t, read(t, pagePath), "abc | 3,000 | 1,200,000 | 2.50")
	contains(t, read(t, chartPath), `width="340"`)
	contains(t, read(t, chartPath), `<path d="M456 `)
	contains(t, read(t, readmePath), "before !["+title+". HTTP: puts 2.50]("+chartPath+") after")
}

func TestCheckFindsAnEditedFigure(t *testing.T) {
	for _, path := range []string{pagePath, "docs/benchmarks-standby.md", chartPath, readmePath} {
		checkout(t, row)
		must(t, render(write))
		must(t, write(path, strings.ReplaceAll(read(t, path), "2.50", "3.50")))
		contains(t, render(compare), path+" differs")
		contains(t, read(t, path), "3.50")
	}
}

func TestAMissingFigureFailsAndKeepsTheChart(t *testing.T) {
	checkout(t, `{{median "a" "put" "p99Ms"}} {{ratio "b" "put" "etcd"}}`)
	contains(t, render(write), "bench/run record a b")
	contains(t, read(t, pagePath), "– –")
	contains(t, read(t, chartPath), "former")
}

func TestALongPageFails(t *testing.T) {
	checkout(t, strings.Repeat("word ", wordsMax))
	must(t, render(write))
	checkout(t, strings.Repeat("word ", wordsMax+1))
	contains(t, render(compare), "has 2001 words")
}

func checkout(t *testing.T, layout string) {
	t.Chdir(t.TempDir())
	for path, text := range map[string]string{
		templatePath:                layout,
		"bench/render/standby.tmpl": `{{ratio "a" "put" "etcd"}}`,
		chartPath:                   "former",
		readmePath:                  "before ![former](" + chartPath + ") after",
		"bench/results/a.json": `{"commit": "abc", "figures": {
			"put":  [{"perSecond": 1200000}, {"perSecond": 1000}, {"perSecond": 3000}],
			"etcd": [{"perSecond": 1000},    {"perSecond": 400},  {"perSecond": 2000}]}}`,
	} {
		must(t, os.MkdirAll(filepath.Dir(path), 0o755))
		must(t, write(path, text))
	}
}

func read(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func contains(t *testing.T, found any, wanted string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(found), wanted) {
		t.Errorf("%q is not in: %v", wanted, found)
	}
}
