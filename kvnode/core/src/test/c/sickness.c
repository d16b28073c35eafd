/*
 * Preloaded into a process, makes its disk or its network sick while a file says so. The files are in
 * SICKNESS_DIR, and their names begin with the id of the process:
 *
 * PID.hang        syncs of new data don't return
 * PID.slow        each such sync takes 400 ms
 * PID.unreadable  reads of the files whose paths it lists, one a line, fail as on a bad sector
 * PID.cut         what is sent on connections to the port that it has is lost
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define PORTS 65536
#define FILES 65536

/* Returns whether the file is there, and its text. */
static int is_set(const char *fault, char *text, size_t size) {
  const char *folder = getenv("SICKNESS_DIR");
  char path[PATH_MAX];
  int before = errno;
  snprintf(path, sizeof path, "%s/%d.%s", folder ? folder : "", getpid(), fault);
  int file = syscall(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
  if (file >= 0) {
    long length = syscall(SYS_read, file, text, size - 1);
    text[length > 0 ? length : 0] = 0;
    syscall(SYS_close, file);
  }
  errno = before;
  return file >= 0;
}

/* By descriptor: whether nothing was written since its last sync. Many disks never see such a sync. */
static _Atomic char is_clean[FILES];

ssize_t pwrite64(int file, const void *bytes, size_t length, off64_t offset) {
  is_clean[(unsigned)file % FILES] = 0;
  return syscall(SYS_pwrite64, file, bytes, length, offset);
}

ssize_t pwrite(int file, const void *bytes, size_t length, off_t offset) { return pwrite64(file, bytes, length, offset); }

static int sync_late(long call, int file) {
  char text[1];
  if (call == SYS_fdatasync && is_clean[(unsigned)file % FILES]) return syscall(call, file);
  is_clean[(unsigned)file % FILES] = 1;
  while (is_set("hang", text, sizeof text)) usleep(50000);
  if (is_set("slow", text, sizeof text)) usleep(400000);
  return syscall(call, file);
}

int fsync(int file) { return sync_late(SYS_fsync, file); }
int fdatasync(int file) { return sync_late(SYS_fdatasync, file); }

static int is_unreadable(int file) {
  char paths[16384], link[32], path[PATH_MAX];
  if (!is_set("unreadable", paths, sizeof paths)) return 0;
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  ssize_t length = readlink(link, path, sizeof path - 2);
  if (length <= 0) return 0;
  strcpy(path + length, "\n");
  return strstr(paths, path) != NULL;
}

ssize_t pread64(int file, void *into, size_t length, off64_t offset) {
  if (!is_unreadable(file)) return syscall(SYS_pread64, file, into, length, offset);
  errno = EIO;
  return -1;
}

ssize_t pread(int file, void *into, size_t length, off_t offset) { return pread64(file, into, length, offset); }

/* Asks for the file only now and then: a node under load writes all the time. */
static int cut_port(void) {
  static _Atomic long asked_at;
  static _Atomic int port;
  struct timespec time;
  char text[8];
  clock_gettime(CLOCK_MONOTONIC_COARSE, &time);
  long now = time.tv_sec * 1000 + time.tv_nsec / 1000000;
  if (now - asked_at > 50) {
    asked_at = now;
    port = is_set("cut", text, sizeof text) ? atoi(text) : 0;
  }
  return port;
}

/* The port is at the same place in the addresses of both versions of IP. */
static int port_of(int file, int (*name)(int, struct sockaddr *, socklen_t *)) {
  struct sockaddr_in6 address;
  socklen_t size = sizeof address;
  int before = errno;
  int is_ip = name(file, (struct sockaddr *)&address, &size) == 0 && address.sin6_family != AF_UNIX;
  errno = before;
  return is_ip ? ntohs(address.sin6_port) : 0;
}

/* By local port: the remote port of a connection that has lost bytes. It is reset when the link is back. */
static _Atomic int has_lost[PORTS];
static _Atomic int has_cut;

static ssize_t send_unless_cut(int file, const struct iovec *parts, int count) {
  is_clean[(unsigned)file % FILES] = 0;
  int cut = cut_port();
  int remote = cut || has_cut ? port_of(file, (void *)getpeername) : 0;
  int local = remote ? port_of(file, (void *)getsockname) : 0;
  if (remote && remote == cut) {
    ssize_t length = 0;
    for (int i = 0; i < count; i++) length += parts[i].iov_len;
    has_cut = has_lost[local] = remote;
    return length;
  }
  if (remote && has_lost[local] == remote) {
    has_lost[local] = 0;
    shutdown(file, SHUT_RDWR);
    errno = ECONNRESET;
    return -1;
  }
  return syscall(SYS_writev, file, parts, count);
}

ssize_t writev(int file, const struct iovec *parts, int count) { return send_unless_cut(file, parts, count); }

ssize_t write(int file, const void *bytes, size_t length) {
  struct iovec part = {(void *)bytes, length};
  return send_unless_cut(file, &part, 1);
}
