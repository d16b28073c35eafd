/*
 * Preloaded into a process, lets the syncs of some files and folders fail, as on a network share or a broken disk.
 *
 * NO_SYNC_PATHS  a shell pattern for the paths
 * NO_SYNC_ERROR  EINVAL, ENOTSUP, ENOSYS or EIO
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int error_named(const char *name) {
  if (strcmp(name, "EINVAL") == 0) return EINVAL;
  if (strcmp(name, "ENOTSUP") == 0) return ENOTSUP;
  if (strcmp(name, "ENOSYS") == 0) return ENOSYS;
  return EIO;
}

int fsync(int file) {
  char name[32], path[PATH_MAX] = {0};
  snprintf(name, sizeof name, "/proc/self/fd/%d", file);
  if (readlink(name, path, sizeof path - 1) < 0 || fnmatch(getenv("NO_SYNC_PATHS"), path, 0) != 0) {
    return syscall(SYS_fsync, file);
  }
  errno = error_named(getenv("NO_SYNC_ERROR"));
  return -1;
}
