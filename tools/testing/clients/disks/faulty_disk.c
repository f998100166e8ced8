/* Makes the disks of a program fail; loaded with LD_PRELOAD. FAULTY_DISKS has the name of a file, followed by the
   directories that represent disks, separated by colons. The file has one byte for each directory. The bytes may change at any
   time. h: every call to that disk waits until the byte changes. f: the disk is full. */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/statfs.h>
#include <sys/uio.h>
#include <unistd.h>

#define MAX_DISKS 8
#define NEXT(result, name, ...) \
  static result (*next)(__VA_ARGS__); \
  if (next == NULL) next = (result (*)(__VA_ARGS__))dlsym(RTLD_NEXT, name)

static volatile const char *states;
static char *directories[MAX_DISKS];
static int disks;

static void fail(const char *what) {
  dprintf(2, "faulty_disk: %s: %s\n", what, strerror(errno));
  _exit(97);
}

__attribute__((constructor)) static void begin(void) {
  char *words = getenv("FAULTY_DISKS");
  if (words == NULL) fail("FAULTY_DISKS is to be set");
  char *word = strtok(strdup(words), ":");
  int (*next)(const char *, int, ...) = (int (*)(const char *, int, ...))dlsym(RTLD_NEXT, "open64");
  int fd = next(word, O_RDONLY | O_CLOEXEC);
  void *mapped = mmap(NULL, MAX_DISKS, PROT_READ, MAP_SHARED, fd, 0);
  if (fd < 0 || mapped == MAP_FAILED) fail(word);
  close(fd);
  while ((word = strtok(NULL, ":")) != NULL && disks < MAX_DISKS) directories[disks++] = word;
  states = mapped;
  /* Programs that this program starts are not affected. */
  unsetenv("LD_PRELOAD");
}

static int faulty(void) {
  for (int disk = 0; disk < disks; disk++) if (states[disk] == 'h' || states[disk] == 'f') return 1;
  return 0;
}

/* Waits while the disk of the path hangs. Returns true when the disk is full. */
static int is_full(const char *path) {
  int error = errno, full = 0;
  for (int disk = 0; disk < disks && path != NULL; disk++) {
    size_t length = strlen(directories[disk]);
    if (strncmp(path, directories[disk], length) != 0 || (path[length] != '/' && path[length] != 0)) continue;
    while (states[disk] == 'h') usleep(2000);
    full = states[disk] == 'f';
  }
  errno = error;
  return full;
}

static int is_full_of(int fd) {
  char name[64], path[PATH_MAX];
  if (!faulty()) return 0;
  snprintf(name, sizeof name, "/proc/self/fd/%d", fd);
  int error = errno;
  ssize_t length = readlink(name, path, sizeof path - 1);
  errno = error;
  if (length < 0) return 0;
  path[length] = 0;
  return is_full(path);
}

static int no_room(void) {
  errno = ENOSPC;
  return -1;
}

int open64(const char *path, int flags, ...) {
  NEXT(int, "open64", const char *, int, ...);
  va_list rest;
  va_start(rest, flags);
  mode_t mode = (flags & (O_CREAT | O_TMPFILE)) ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  return faulty() && is_full(path) && (flags & O_CREAT) ? no_room() : next(path, flags, mode);
}

/* A write to a full disk still writes the first half of its data. */
#define HALF(size) if (is_full_of(fd)) { if ((size) < 4096) return no_room(); size /= 2; }

ssize_t write(int fd, const void *data, size_t size) {
  NEXT(ssize_t, "write", int, const void *, size_t);
  HALF(size)
  return next(fd, data, size);
}

ssize_t pwrite64(int fd, const void *data, size_t size, off64_t at) {
  NEXT(ssize_t, "pwrite64", int, const void *, size_t, off64_t);
  HALF(size)
  return next(fd, data, size, at);
}

ssize_t pwritev64(int fd, const struct iovec *parts, int count, off64_t at) {
  NEXT(ssize_t, "pwritev64", int, const struct iovec *, int, off64_t);
  if (is_full_of(fd)) return pwrite64(fd, parts[0].iov_base, parts[0].iov_len, at);
  return next(fd, parts, count, at);
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
  NEXT(ssize_t, "writev", int, const struct iovec *, int);
  if (is_full_of(fd)) return write(fd, parts[0].iov_base, parts[0].iov_len);
  return next(fd, parts, count);
}

#define BY_DESCRIPTOR(result, name, declared, given, ...) \
  result name declared { \
    NEXT(result, #name, __VA_ARGS__); \
    is_full_of(fd); \
    return next given; \
  }
BY_DESCRIPTOR(ssize_t, read, (int fd, void *into, size_t size), (fd, into, size), int, void *, size_t)
BY_DESCRIPTOR(ssize_t, pread64, (int fd, void *into, size_t size, off64_t at), (fd, into, size, at), int, void *, size_t, off64_t)
BY_DESCRIPTOR(ssize_t, preadv64, (int fd, const struct iovec *into, int count, off64_t at), (fd, into, count, at), int, const struct iovec *, int, off64_t)
BY_DESCRIPTOR(int, fsync, (int fd), (fd), int)
BY_DESCRIPTOR(int, fdatasync, (int fd), (fd), int)
BY_DESCRIPTOR(int, ftruncate64, (int fd, off64_t length), (fd, length), int, off64_t)

int mkdir(const char *path, mode_t mode) {
  NEXT(int, "mkdir", const char *, mode_t);
  return faulty() && is_full(path) ? no_room() : next(path, mode);
}

int rename(const char *path, const char *to) {
  NEXT(int, "rename", const char *, const char *);
  if (faulty()) is_full(path);
  return next(path, to);
}

int unlink(const char *path) {
  NEXT(int, "unlink", const char *);
  if (faulty()) is_full(path);
  return next(path);
}

int statfs64(const char *path, struct statfs64 *into) {
  NEXT(int, "statfs64", const char *, struct statfs64 *);
  if (faulty()) is_full(path);
  return next(path, into);
}

int scandir64(const char *path, struct dirent64 ***into, int (*filter)(const struct dirent64 *), int (*order)(const struct dirent64 **, const struct dirent64 **)) {
  NEXT(int, "scandir64", const char *, struct dirent64 ***, int (*)(const struct dirent64 *), int (*)(const struct dirent64 **, const struct dirent64 **));
  if (faulty()) is_full(path);
  return next(path, into, filter, order);
}
