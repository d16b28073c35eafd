package main

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"time"
)

const (
	podMiB            = 256
	samplesPerQuarter = 5
)

// One interval of a run. Memory and disk are those of the node that has the most.
type sample struct {
	heapMiB              float64 // at its end
	residentMiB, diskMiB float64 // the most in any second
	anonymousMiB         float64 // the same for resident memory that the kernel can't drop and read again
	peakMiB              float64 // the most resident memory since the start
	cpuMicros            float64 // of all nodes, for a request
}

// The figures whose means are compared, and by how many percent the last quarter may exceed the second.
var figures = []struct {
	name      string
	tolerance float64
	of        func(sample) float64
}{
	{"heap MiB", 15, func(s sample) float64 { return s.heapMiB }},
	{"resident MiB", 5, func(s sample) float64 { return s.residentMiB }},
	{"anonymous MiB", 5, func(s sample) float64 { return s.anonymousMiB }},
	{"disk MiB", 15, func(s sample) float64 { return s.diskMiB }},
	{"CPU µs/request", 15, func(s sample) float64 { return s.cpuMicros }},
}

// Runs the mix, prints samples, answers and the verdict, and returns the exit code.
func endure(pids, volumes, endpoints, admins []string, duration time.Duration) int {
	if len(volumes) != len(pids) || len(admins) != len(pids) {
		fmt.Fprintln(os.Stderr, "kvload: -endurance needs a pid, a volume and an admin URL for each node")
		return 2
	}
	var nodes []node
	for i, pid := range pids {
		nodes = append(nodes, node{pid, volumes[i], admins[i]})
	}
	counted := &answers{counts: map[string]int{}}
	begin := time.Now()
	var mix sync.WaitGroup
	mix.Go(func() { runMix(endpoints, counted, begin, duration) })

	fmt.Print("seconds  requests")
	for _, figure := range figures {
		fmt.Printf("%16s", figure.name)
	}
	fmt.Println()
	samples := make([]sample, 4*samplesPerQuarter)
	for i := range samples {
		cpuBefore, requestsBefore := cpuTime(pids), counted.requests.Load()
		if err := samples[i].take(nodes, begin.Add(duration*time.Duration(i+1)/time.Duration(len(samples)))); err != nil {
			counted.print()
			fmt.Println("FAILED ", err)
			return 1
		}
		requests := counted.requests.Load() - requestsBefore
		samples[i].cpuMicros = float64((cpuTime(pids) - cpuBefore).Microseconds()) / float64(max(1, requests))
		samples[i].print(time.Since(begin), requests)
	}
	mix.Wait()
	counted.print()
	return judge(samples, counted.failures.Load())
}

// Measures memory and disk until the end of the interval.
func (s *sample) take(nodes []node, end time.Time) error {
	for more := true; more; more = time.Now().Before(end) {
		time.Sleep(min(time.Second, time.Until(end)))
		for _, each := range nodes {
			resident, residentErr := each.memoryMiB("VmRSS")
			anonymous, anonymousErr := each.memoryMiB("RssAnon")
			disk, diskErr := each.diskMiB()
			if err := errors.Join(residentErr, anonymousErr, diskErr); err != nil {
				return err
			}
			s.residentMiB, s.diskMiB = max(s.residentMiB, resident), max(s.diskMiB, disk)
			s.anonymousMiB = max(s.anonymousMiB, anonymous)
		}
	}
	for _, each := range nodes {
		heap, heapErr := each.heapMiB()
		peak, peakErr := each.memoryMiB("VmHWM")
		if err := errors.Join(heapErr, peakErr); err != nil {
			return err
		}
		s.heapMiB, s.peakMiB = max(s.heapMiB, heap), max(s.peakMiB, peak)
	}
	return nil
}

func (s *sample) print(after time.Duration, requests int64) {
	row := fmt.Sprintf("%7.0f%10d", after.Seconds(), requests)
	for _, figure := range figures {
		row += fmt.Sprintf("%16.1f", figure.of(*s))
	}
	fmt.Println(row)
}

// Prints each claim of the verdict, and returns the exit code.
func judge(samples []sample, unexpected int64) int {
	code := 0
	claim := func(holds bool, text string) {
		word := "ok     "
		if !holds {
			word, code = "FAILED ", 1
		}
		fmt.Println(word, text)
	}
	claim(unexpected == 0, fmt.Sprintf("%d unexpected answers", unexpected))
	peak := samples[len(samples)-1].peakMiB
	claim(peak < podMiB, fmt.Sprintf("resident memory: at most %.1f of %d MiB", peak, podMiB))
	for _, figure := range figures {
		var second, last float64
		for i := range samplesPerQuarter {
			second += figure.of(samples[samplesPerQuarter+i]) / samplesPerQuarter
			last += figure.of(samples[3*samplesPerQuarter+i]) / samplesPerQuarter
		}
		growth := (last/second - 1) * 100
		claim(growth <= figure.tolerance, fmt.Sprintf("%s: %.1f in the second quarter, %.1f in the last: %+.1f %%, tolerance %.0f %%",
			figure.name, second, last, growth, figure.tolerance))
	}
	return code
}
