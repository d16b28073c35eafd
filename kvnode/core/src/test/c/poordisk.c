/*
 * Preloaded into a process, gives it a file system without hard links, and with little room for tables.
 * The test controls the room by files in POOR_DISK_DIR:
 *
 * free    has the number of bytes that the file system reports as free. No *.sst file grows beyond it
 * filled  is created when a write has failed for that reason
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

int link(const char *from, const char *to) {
  (void)from, (void)to;
  errno = EPERM;
  return -1;
}

static int open_control(const char *name, int flags) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%s", getenv("POOR_DISK_DIR"), name);
  return open(path, flags | O_CLOEXEC, 0600);
}

/* Returns -1 if the test has set no limit. */
static long free_bytes(void) {
  char text[32] = {0};
  int file = open_control("free", O_RDONLY);
  if (file < 0) return -1;
  long length = read(file, text, sizeof text - 1);
  close(file);
  return length > 0 ? atol(text) : 0;
}

int statvfs(const char *path, struct statvfs *into) {
  int (*real)(const char *, struct statvfs *) = dlsym(RTLD_NEXT, "statvfs");
  int result = real(path, into);
  long limit = result == 0 ? free_bytes() : -1;
  if (limit >= 0) into->f_bfree = into->f_bavail = limit / into->f_frsize;
  return result;
}

int statvfs64(const char *path, struct statvfs64 *into) { return statvfs(path, (struct statvfs *)into); }

static int is_table(int file) {
  char name[32], path[PATH_MAX];
  snprintf(name, sizeof name, "/proc/self/fd/%d", file);
  ssize_t length = readlink(name, path, sizeof path);
  return length > 4 && memcmp(path + length - 4, ".sst", 4) == 0;
}

ssize_t write(int file, const void *bytes, size_t length) {
  long limit = is_table(file) ? free_bytes() : -1;
  if (limit < 0 || lseek(file, 0, SEEK_CUR) + (long)length <= limit) return syscall(SYS_write, file, bytes, length);
  close(open_control("filled", O_WRONLY | O_CREAT));
  errno = ENOSPC;
  return -1;
}
