/*
 * Preloaded into a process, shifts the date that Java code reads. The monotonic clock stays right.
 *
 * The file DATE_SHIFT_FILE has the shift in seconds, as 8 bytes in the machine's order. When a test
 * overwrites these bytes, the date jumps.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static int (*read_real_clock)(clockid_t, struct timespec *);
static const volatile int64_t *shift_seconds;

__attribute__((constructor)) static void map_shift(void) {
  const char *path = getenv("DATE_SHIFT_FILE");
  int file = open(path ? path : "", O_RDONLY | O_CLOEXEC);
  shift_seconds = mmap(NULL, sizeof *shift_seconds, PROT_READ, MAP_SHARED, file, 0);
  if (shift_seconds == MAP_FAILED) {
    perror("DATE_SHIFT_FILE");
    abort();
  }
  close(file);
  read_real_clock = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  if (!read_real_clock) map_shift(); /* another library's constructor may come first */
  int result = read_real_clock(clock, time);
  if (result == 0 && clock == CLOCK_REALTIME) time->tv_sec += *shift_seconds;
  return result;
}
