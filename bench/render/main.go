// Command render writes the pages of the benchmarks, the README's chart and its alt text from bench/results.
//
//	render [-check] CHECKOUT
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/template"
)

const (
	templatePath = "bench/render/page.tmpl"
	pagePath     = "docs/benchmarks.md"
	chartPath    = "docs/images/beside-etcd.svg"
	readmePath   = "README.md"
	wordsMax     = 2000
)

// pages has the template of each page.
var pages = map[string]string{pagePath: templatePath, "docs/benchmarks-standby.md": "bench/render/standby.tmpl"}

var chartLink = regexp.MustCompile(`!\[[^]]*]\(` + regexp.QuoteMeta(chartPath) + `\)`)

func main() {
	log.SetFlags(0)
	check := flag.Bool("check", false, "write nothing, and fail if a file differs")
	flag.Parse()
	if err := os.Chdir(flag.Arg(0)); err != nil {
		log.Fatal(err)
	}
	output := write
	if *check {
		output = compare
	}
	if err := render(output); err != nil {
		log.Fatal(err)
	}
}

// render gives each file to output. While figures are missing, the pages have dashes for them and the chart stays as it is.
func render(output func(path, text string) error) error {
	recorded, err := readResults("bench/results")
	if err != nil {
		return err
	}
	var bars chart
	functions := template.FuncMap{"median": recorded.median, "max": recorded.max, "ratio": recorded.ratio, "bar": bars.add}
	var pageErr error
	for _, path := range slices.Sorted(maps.Keys(pages)) {
		layout, err := template.New(filepath.Base(pages[path])).Funcs(functions).ParseFiles(pages[path])
		if err != nil {
			return err
		}
		var page strings.Builder
		if err := layout.Execute(&page, recorded.runs); err != nil {
			return err
		}
		pageErr = errors.Join(pageErr, output(path, page.String()), checkLength(path, page.String()))
	}
	if missing := slices.Sorted(maps.Keys(recorded.missing)); len(missing) > 0 {
		return errors.Join(pageErr, fmt.Errorf("figures are missing: run bench/run record %s", strings.Join(missing, " ")))
	}
	readme, err := os.ReadFile(readmePath)
	if err != nil {
		return err
	}
	if !chartLink.Match(readme) {
		return fmt.Errorf("%s doesn't show %s", readmePath, chartPath)
	}
	link := fmt.Sprintf("![%s](%s)", bars.altText(), chartPath)
	return errors.Join(pageErr, output(chartPath, bars.svg()), output(readmePath, chartLink.ReplaceAllLiteralString(string(readme), link)))
}

// checkLength counts as wc -w does.
func checkLength(path, page string) error {
	if words := len(strings.Fields(page)); words > wordsMax {
		return fmt.Errorf("%s has %d words, more than %d", path, words, wordsMax)
	}
	return nil
}

func write(path, text string) error { return os.WriteFile(path, []byte(text), 0o644) }

func compare(path, text string) error {
	found, err := os.ReadFile(path)
	if err == nil && string(found) != text {
		return fmt.Errorf("%s differs from bench/results and bench/render: run bench/run render", path)
	}
	return err
}
