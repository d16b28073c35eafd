package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"
)

// A node on this machine, whose memory and disk are measured.
type node struct{ pid, volume, admin string }

// The live objects: what a full collection leaves in the old generation of the serial collector.
func (n node) heapMiB() (float64, error) {
	java, err := os.Readlink("/proc/" + n.pid + "/exe")
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	jcmd := exec.CommandContext(ctx, filepath.Join(filepath.Dir(java), "jcmd"), "-J-XX:TieredStopAtLevel=1", n.pid, "GC.run")
	if said, err := jcmd.CombinedOutput(); err != nil {
		return 0, fmt.Errorf("jcmd: %w: %s", err, said)
	}
	_, metrics, err := fasthttp.GetTimeout(nil, n.admin+"/metrics", timeout)
	if err != nil {
		return 0, err
	}
	used, err := numberAfter(`jvm_memory_pool_collection_used_bytes\{pool="Tenured Gen",?\}`, metrics)
	return used / (1 << 20), err
}

// VmRSS is the resident memory now, RssAnon its part outside files, and VmHWM the most since the start.
func (n node) memoryMiB(field string) (float64, error) {
	status, err := os.ReadFile("/proc/" + n.pid + "/status")
	if err != nil {
		return 0, fmt.Errorf("the node of %s has ended: %w", n.volume, err)
	}
	kib, err := numberAfter(field+":", status)
	return kib / 1024, err
}

func (n node) diskMiB() (float64, error) {
	var volume syscall.Statfs_t
	err := syscall.Statfs(n.volume, &volume)
	return float64(volume.Blocks-volume.Bfree) * float64(volume.Bsize) / (1 << 20), err
}

func numberAfter(pattern string, text []byte) (float64, error) {
	found := regexp.MustCompile(pattern + `\s+(\S+)`).FindSubmatch(text)
	if found == nil {
		return 0, fmt.Errorf("no %s was found", pattern)
	}
	return strconv.ParseFloat(string(found[1]), 64)
}
