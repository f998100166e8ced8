/*
 * The system calls on files that Node.js has no function for. Each returns a negative error number when it fails.
 *
 * readCached(descriptor, into, position): fills `into` from a file if all of that is in memory, and returns its length.
 * It never waits for the disk. RWF_NOWAIT alone does not promise this, because the system may then begin to read from a
 * disk that does not answer. So cachestat (Linux 6.5) asks first. Systems without it give an error.
 *
 * runSteps(steps, done): makes several system calls in one job of Node.js's thread pool, in order, until one fails. A step is
 * [OPEN, path, flags], [CLOSE, file], [RENAME, from, to], [WRITE, file, pieces, position] or [SYNC_DIRECTORY, path]. `done`
 * gets the number of completed steps, the error number of the next one, and the descriptor and the size of each file that
 * was opened. The caller must keep the pieces until then. Only CLOSE may close such a descriptor. Those that are still open
 * when a worker thread exits are closed, as Node.js does with its own.
 */
#include "addon.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The headers of many systems are older than their kernels. */
#define CACHESTAT 451
struct cachestat_range { uint64_t offset, length; };
struct cachestat { uint64_t cached, dirty, writeback, evicted, recently_evicted; };

static int64_t integer_of(napi_env env, napi_value value) {
  int64_t integer = -1;
  napi_get_value_int64(env, value, &integer);
  return integer;
}

static struct iovec bytes_of(napi_env env, napi_value value) {
  struct iovec bytes = {NULL, 0};
  napi_get_buffer_info(env, value, &bytes.iov_base, &bytes.iov_len);
  return bytes;
}

/* True when all pages of a part of a file are in memory. */
static int is_cached(int descriptor, uint64_t position, uint64_t length) {
  static uint64_t page = 0;
  if (page == 0) page = sysconf(_SC_PAGESIZE);
  struct cachestat_range range = {position, length};
  struct cachestat found;
  if (syscall(CACHESTAT, descriptor, &range, &found, 0) != 0) return 0;
  return found.cached >= (position + length - 1) / page - position / page + 1;
}

static napi_value read_cached(napi_env env, napi_callback_info info) {
  napi_value arguments[3];
  int file;
  struct iovec into;
  int64_t position;
  if (!get_arguments(env, info, 3, arguments) || !get_descriptor(env, arguments[0], "file", &file) ||
      !get_bytes(env, arguments[1], "into", &into) ||
      !get_integer(env, arguments[2], "position", 0, MAX_SAFE_INTEGER, &position)) {
    return NULL;
  }
  if (!is_cached(file, position, into.iov_len)) return number(env, -EAGAIN);
  ssize_t bytes = preadv2(file, &into, 1, position, RWF_NOWAIT);
  return number(env, bytes < 0 ? -errno : bytes);
}

/*
 * A system call writes at most up to the next multiple of this. Linux then keeps the data in one large page, which costs
 * half as much as many small ones. Still larger pages would cost more: a virtual machine often has to get them back from
 * its host.
 */
#define PAGE_BYTES (256 * 1024)
#define CALL_PIECES 64
/* The same as ROOM_BYTES in datanode/src/store/disk/descriptors.ts. */
#define ROOM_BYTES (8 * 1024 * 1024)
/* On a disk with less free space, one file could take what another one needs. */
#define MIN_FREE_BYTES (128ULL * ROOM_BYTES)

/* ext4 reserves space for each 4 KB of a write, unless the file has it already. Other file systems do better alone. */
static void make_room(int file, off_t position) {
  struct statfs system;
  if (position == 0 || position % ROOM_BYTES != 0 || fstatfs(file, &system) != 0) return;
  if (system.f_type != EXT4_SUPER_MAGIC || (uint64_t)system.f_bavail * system.f_bsize < MIN_FREE_BYTES) return;
  /* The write also works if this fails. */
  fallocate(file, FALLOC_FL_KEEP_SIZE, position, ROOM_BYTES);
}

/* True when everything was written. Changes the pieces. */
static int write_all(int file, struct iovec *pieces, uint32_t count, off_t position, int is_data) {
  for (struct iovec *end = pieces + count; pieces < end;) {
    struct iovec call[CALL_PIECES];
    size_t most = PAGE_BYTES - position % PAGE_BYTES, bytes = 0;
    int used = 0;
    for (; pieces < end && used < CALL_PIECES && bytes < most; used++) {
      size_t part = pieces->iov_len < most - bytes ? pieces->iov_len : most - bytes;
      call[used] = (struct iovec){pieces->iov_base, part};
      bytes += part;
      *pieces = (struct iovec){(char *)pieces->iov_base + part, pieces->iov_len - part};
      if (pieces->iov_len == 0) pieces++;
    }
    if (is_data) make_room(file, position);
    if (pwritev(file, call, used, position) != (ssize_t)bytes) return 0;
    position += bytes;
  }
  return 1;
}

enum kind { OPEN, CLOSE, RENAME, WRITE, SYNC_DIRECTORY };

struct step {
  enum kind kind;
  int file, flags;
  char *path, *to;
  struct iovec *pieces;
  uint32_t piece_count;
  off_t position, size;
};

struct job {
  napi_async_work work;
  napi_ref done;
  uint32_t count, completed;
  int error;
  struct step steps[];
};

/* For each descriptor: whether OPEN has returned it to this thread, and no CLOSE has been submitted for it. */
struct owned { char *is_open; size_t length; };

static void set_owned(napi_env env, int file, int is_open) {
  struct owned *owned;
  if (file < 0 || napi_get_instance_data(env, (void **)&owned) != napi_ok || owned == NULL) return;
  if ((size_t)file >= owned->length) {
    size_t length = 2 * (size_t)file + 1;
    char *larger = realloc(owned->is_open, length);
    if (larger == NULL) return;
    memset(larger + owned->length, 0, length - owned->length);
    *owned = (struct owned){larger, length};
  }
  owned->is_open[file] = is_open;
}

/* Node.js calls this when a thread exits, after its jobs have completed. */
static void close_owned(UNUSED napi_env env, void *data, UNUSED void *hint) {
  struct owned *owned = data;
  for (size_t file = 0; file < owned->length; file++) {
    if (owned->is_open[file]) close(file);
  }
  free(owned->is_open);
  free(owned);
}

static int open_file(struct step *step) {
  struct stat found;
  do step->file = open(step->path, step->flags | O_CLOEXEC, 0644);
  while (step->file < 0 && errno == EINTR);
  if (step->file < 0) return errno;
  if (step->flags & O_TRUNC) return 0;
  int error = fstat(step->file, &found) == 0 ? 0 : errno;
  if (error == 0) step->size = found.st_size;
  else close(step->file);
  return error;
}

static int sync_directory(const char *path) {
  int directory = open(path, O_RDONLY | O_CLOEXEC);
  if (directory < 0) return errno;
  int error = fsync(directory) == 0 ? 0 : errno;
  close(directory);
  return error;
}

/* Returns an error number, or 0. Of several writes, the first one is that of a replica's data. */
static int run_step(struct step *step, int is_first) {
  switch (step->kind) {
  case OPEN: return open_file(step);
  case CLOSE: return close(step->file) == 0 || errno == EINTR ? 0 : errno;
  case RENAME: return rename(step->path, step->to) == 0 ? 0 : errno;
  case WRITE: return write_all(step->file, step->pieces, step->piece_count, step->position, is_first) ? 0 : EIO;
  case SYNC_DIRECTORY: return sync_directory(step->path);
  }
  return EINVAL;
}

static void run_job(UNUSED napi_env env, void *data) {
  struct job *job = data;
  for (; job->completed < job->count; job->completed++) {
    job->error = run_step(&job->steps[job->completed], job->completed == 0);
    if (job->error != 0) return;
  }
}

static void free_job(struct job *job) {
  for (struct step *step = job->steps; step < job->steps + job->count; step++) {
    free(step->path);
    free(step->to);
    free(step->pieces);
  }
  free(job);
}

static void end_job(napi_env env, UNUSED napi_status status, void *data) {
  struct job *job = data;
  napi_value done, nobody, results[2 + 2 * job->completed];
  size_t count = 0;
  results[count++] = number(env, job->completed);
  results[count++] = number(env, -job->error);
  for (uint32_t at = 0; at < job->count; at++) {
    struct step *step = &job->steps[at];
    if (step->kind == CLOSE && at > job->completed) set_owned(env, step->file, 1);
    if (step->kind != OPEN || at >= job->completed) continue;
    set_owned(env, step->file, 1);
    results[count++] = number(env, step->file);
    results[count++] = number(env, step->size);
  }
  napi_get_reference_value(env, job->done, &done);
  napi_delete_reference(env, job->done);
  napi_delete_async_work(env, job->work);
  free_job(job);
  napi_get_undefined(env, &nobody);
  napi_call_function(env, nobody, done, count, results, NULL);
}

/* This and the next three functions fail when there is no memory, or while the thread is being terminated. */
static napi_value element(napi_env env, napi_value array, uint32_t index) {
  napi_value value;
  return napi_get_element(env, array, index, &value) == napi_ok ? value : NULL;
}

static char *text_of(napi_env env, napi_value value) {
  size_t length;
  if (napi_get_value_string_utf8(env, value, NULL, 0, &length) != napi_ok) return NULL;
  char *text = malloc(length + 1);
  if (text != NULL) napi_get_value_string_utf8(env, value, text, length + 1, NULL);
  return text;
}

static int read_pieces(napi_env env, napi_value pieces, struct step *step) {
  if (napi_get_array_length(env, pieces, &step->piece_count) != napi_ok) return 0;
  step->pieces = calloc(step->piece_count + 1, sizeof *step->pieces);
  for (uint32_t at = 0; step->pieces != NULL && at < step->piece_count; at++) {
    napi_value piece = element(env, pieces, at);
    if (piece == NULL) return 0;
    step->pieces[at] = bytes_of(env, piece);
  }
  return step->pieces != NULL;
}

static int read_step(napi_env env, napi_value from, struct step *step) {
  step->kind = integer_of(env, element(env, from, 0));
  napi_value subject = element(env, from, 1);
  switch (step->kind) {
  case OPEN:
    step->flags = integer_of(env, element(env, from, 2));
    return (step->path = text_of(env, subject)) != NULL && step->flags >= 0;
  case CLOSE: return (step->file = integer_of(env, subject)) >= 0;
  case RENAME: return (step->path = text_of(env, subject)) != NULL && (step->to = text_of(env, element(env, from, 2))) != NULL;
  case WRITE:
    step->file = integer_of(env, subject);
    step->position = integer_of(env, element(env, from, 3));
    return step->position >= 0 && read_pieces(env, element(env, from, 2), step);
  case SYNC_DIRECTORY: return (step->path = text_of(env, subject)) != NULL;
  }
  return 0;
}

static napi_value run_steps(napi_env env, napi_callback_info info) {
  size_t count = 2;
  uint32_t step_count;
  napi_value arguments[2], name;
  napi_get_cb_info(env, info, &count, arguments, NULL, NULL);
  if (napi_get_array_length(env, arguments[0], &step_count) != napi_ok) return number(env, -ECANCELED);
  struct job *job = calloc(1, sizeof *job + step_count * sizeof(struct step));
  if (job == NULL) return number(env, -ENOMEM);
  job->count = step_count;
  int is_valid = napi_create_string_latin1(env, "runSteps", NAPI_AUTO_LENGTH, &name) == napi_ok;
  for (uint32_t at = 0; is_valid && at < step_count; at++) {
    is_valid = read_step(env, element(env, arguments[0], at), &job->steps[at]);
  }
  if (!is_valid || napi_create_async_work(env, NULL, name, run_job, end_job, job, &job->work) != napi_ok) {
    free_job(job);
    return number(env, -ENOMEM);
  }
  /* As soon as the job has closed a descriptor, another job may get the same number. */
  for (uint32_t at = 0; at < step_count; at++) {
    if (job->steps[at].kind == CLOSE) set_owned(env, job->steps[at].file, 0);
  }
  napi_create_reference(env, arguments[1], 1, &job->done);
  napi_queue_async_work(env, job->work);
  return number(env, 0);
}

bool export_files(napi_env env, napi_value exports) {
  struct owned *owned = calloc(1, sizeof *owned);
  if (owned == NULL || napi_set_instance_data(env, owned, close_owned, NULL) != napi_ok) {
    free(owned);
    return false;
  }
  return export_function(env, exports, "readCached", read_cached) && export_function(env, exports, "runSteps", run_steps);
}
