package main

import (
	"fmt"
	"os"
	"strings"
	"time"
)

// Linux reports processor time in hundredths of a second.
const tick = 10 * time.Millisecond

// The processor time that these processes have used since they started. Ends the program if one of them is gone.
func cpuTime(pids []string) time.Duration {
	var sum time.Duration
	for _, pid := range pids {
		used, err := cpuTimeOf(pid)
		if err != nil {
			fmt.Fprintln(os.Stderr, "kvload: no processor time of process", pid+":", err)
			os.Exit(1)
		}
		sum += used
	}
	return sum
}

func cpuTimeOf(pid string) (time.Duration, error) {
	stat, err := os.ReadFile("/proc/" + pid + "/stat")
	if err != nil {
		return 0, err
	}
	// The process's name, in parentheses, may have blanks. Its user and system time are the 12th and 13th field after it.
	fields := strings.Fields(string(stat[strings.LastIndex(string(stat), ")")+1:]))
	var user, system time.Duration
	_, err = fmt.Sscan(fields[11]+" "+fields[12], &user, &system)
	return (user + system) * tick, err
}
