// SPDX-License-Identifier: Apache-2.0
/*
 * A slow or full volume for LD_PRELOAD; see Volume.java. It applies below node-N/data if node-N/volume exists: to the WAL replica of Freshet
 * and the log segments of Kafka, or to all files, including the metadata log. A process has one such volume. Writes wait for their share of
 * its throughput, and a sync takes a fixed time instead of reaching the disk that all nodes share.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define SECOND_NS 1000000000LL
/* Like a cloud volume, it saves unused throughput for a short burst. */
#define BURST_NS (SECOND_NS / 20)

static volatile struct { int64_t bytes_per_second, sync_ns, written_bytes, has_all_files, is_full; } *volume;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int64_t free_at_ns;

/* Overwrites the path. */
static int has_path(char *path) {
  char *suffix = strrchr(path, '.');
  int has_records = suffix && (!strcmp(suffix, ".slots") || !strcmp(suffix, ".log")) && !strstr(path, "/__cluster_metadata");
  char *node = NULL;
  for (char *at = path; (at = strstr(at, "/node-")); at++) node = at;
  char *data = node ? strstr(node, "/data") : NULL;
  if (!data) return 0;
  pthread_mutex_lock(&lock);
  int file;
  if (!volume && (strcpy(data, "/volume"), file = open(path, O_RDWR)) >= 0) {
    void *shared = mmap(NULL, sizeof *volume, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    volume = shared == MAP_FAILED ? NULL : shared;
    close(file);
  }
  pthread_mutex_unlock(&lock);
  return volume && (has_records || volume->has_all_files);
}

static int is_on_volume(int fd) {
  char link[32], path[PATH_MAX + 8] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  return readlink(link, path, PATH_MAX - 1) > 0 && has_path(path);
}

static int64_t now_ns(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * SECOND_NS + now.tv_nsec;
}

static int sleep_until(int64_t ns) {
  struct timespec end = {ns / SECOND_NS, ns % SECOND_NS};
  while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL)) {}
  return 0;
}

static ssize_t charge(long call, int fd, const void *source, size_t size, off64_t at) {
  if (!is_on_volume(fd)) return syscall(call, fd, source, size, at);
  ssize_t bytes = volume->is_full ? (errno = ENOSPC, -1) : syscall(call, fd, source, size, at);
  if (bytes <= 0) return bytes;
  pthread_mutex_lock(&lock);
  int64_t earliest_ns = now_ns() - BURST_NS;
  int64_t end_ns = (free_at_ns > earliest_ns ? free_at_ns : earliest_ns) + bytes * SECOND_NS / volume->bytes_per_second;
  free_at_ns = end_ns;
  volume->written_bytes += bytes;
  pthread_mutex_unlock(&lock);
  sleep_until(end_ns);
  return bytes;
}

ssize_t write(int fd, const void *bytes, size_t size) { return charge(SYS_write, fd, bytes, size, 0); }
ssize_t writev(int fd, const struct iovec *parts, int count) { return charge(SYS_writev, fd, parts, count, 0); }
ssize_t pwrite64(int fd, const void *bytes, size_t size, off64_t at) { return charge(SYS_pwrite64, fd, bytes, size, at); }
int fsync(int fd) { return is_on_volume(fd) ? sleep_until(now_ns() + volume->sync_ns) : syscall(SYS_fsync, fd); }
int fdatasync(int fd) { return is_on_volume(fd) ? sleep_until(now_ns() + volume->sync_ns) : syscall(SYS_fdatasync, fd); }

int statvfs64(const char *name, struct statvfs64 *space) {
  char path[PATH_MAX + 8];
  snprintf(path, PATH_MAX, "%s", name);
  int result = ((__typeof__(&statvfs64)) dlsym(RTLD_NEXT, "statvfs64"))(name, space);
  if (!result && has_path(path) && volume->is_full) space->f_bfree = space->f_bavail = 0;
  return result;
}
