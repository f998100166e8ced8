/* Loaded with LD_PRELOAD: a positioned read fails with EIO if its bytes contain the text in UNREADABLE_MARK. So a test
   makes a sector unreadable by writing that text, and the fault ends when the sector is rewritten, as on a real disk. */
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

ssize_t pread64(int fd, void *into, size_t size, off64_t at) {
  const char *mark = getenv("UNREADABLE_MARK");
  ssize_t count = syscall(SYS_pread64, fd, into, size, at);
  if (count <= 0 || mark == NULL || memmem(into, count, mark, strlen(mark)) == NULL) return count;
  errno = EIO;
  return -1;
}
