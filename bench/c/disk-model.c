/*
 * disk-model DIRECTORY: serves DIRECTORY/image as the file DIRECTORY/device over FUSE, with the delays of a disk. It runs in
 * the background until the file is unmounted, and needs no FUSE library.
 *
 * DIRECTORY/speed holds "IOPS MB/s KIND", and is read again every 20 ms. With 0 IOPS there are no delays.
 *   hdd    One head and no write cache. A request costs a seek (1/IOPS), or the time to pass over a shorter gap, plus its
 *          transfer.
 *   cloud  A request costs 1/IOPS or its transfer, whichever is longer.
 * A flush costs 0.5/IOPS. The queue is served like Linux's deadline scheduler: an elevator with batches of 16 requests, and
 * two batches of reads for one of writes.
 *
 * DIRECTORY/counters holds "SEEKS BUSY_MILLISECONDS". The busy time does not depend on the load of the machine.
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/fuse.h>
#include <math.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define MAX_REQUEST_BYTES (1 << 20)
#define QUEUE_DEPTH 1024
#define BATCH_REQUESTS 16
#define READ_BATCHES_PER_WRITE_BATCH 2
/* All times are in seconds. */
#define READ_EXPIRY 0.5
#define WRITE_EXPIRY 5.0
#define POLL_INTERVAL 0.02

struct request {
  uint64_t id, offset;
  uint32_t opcode, size;
  double arrival;
};

static struct request queue[QUEUE_DEPTH], current;
static int fuse, image, queued;
static bool is_serving;
static double iops, megabytes_per_second;
static char kind[8];
static double busy_time, completion_time;
static uint64_t head, seeks;

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static int open_or_exit(const char *path, int flags) {
  int file = open(path, flags, 0644);
  if (file < 0) err(1, "%s", path);
  return file;
}

static void reply(uint64_t id, int error, void *body, size_t size) {
  struct fuse_out_header header = {sizeof header + size, -error, id};
  /* ENOENT means that the request was aborted. */
  if (writev(fuse, (struct iovec[]){{&header, sizeof header}, {body, size}}, 2) < 0 && errno != ENOENT) err(1, "reply");
}

/* Queues a read, a write or a flush, and answers any other message at once. */
static void receive(const struct fuse_in_header *header) {
  /* A read begins with the same fields. */
  const struct fuse_write_in *io = (const void *)(header + 1);
  switch (header->opcode) {
  case FUSE_INIT: {
    struct fuse_init_out init = {
        .major = 7, .minor = 31, .max_background = QUEUE_DEPTH / 2, .congestion_threshold = QUEUE_DEPTH / 2,
        .flags = FUSE_ASYNC_READ | FUSE_ASYNC_DIO | FUSE_BIG_WRITES | FUSE_MAX_PAGES,
        .max_write = MAX_REQUEST_BYTES, .max_pages = MAX_REQUEST_BYTES / getpagesize()};
    reply(header->unique, 0, &init, sizeof init);
    break;
  }
  case FUSE_GETATTR:
  case FUSE_SETATTR: {
    struct fuse_attr_out attributes = {
        .attr_valid = 86400, .attr = {.ino = 1, .mode = S_IFREG | 0600, .nlink = 1, .size = lseek(image, 0, SEEK_END)}};
    reply(header->unique, 0, &attributes, sizeof attributes);
    break;
  }
  case FUSE_OPEN: reply(header->unique, 0, &(struct fuse_open_out){0}, sizeof(struct fuse_open_out)); break;
  case FUSE_WRITE:
    if (pwrite(image, io + 1, io->size, io->offset) != (ssize_t)io->size) {
      reply(header->unique, EIO, NULL, 0);
      break;
    }
    /* fall through */
  case FUSE_READ: queue[queued++] = (struct request){header->unique, io->offset, header->opcode, io->size, now()}; break;
  case FUSE_FSYNC: queue[queued++] = (struct request){header->unique, 0, header->opcode, 0, now()}; break;
  case FUSE_FORGET:
  case FUSE_BATCH_FORGET:
  case FUSE_INTERRUPT: break;
  default: reply(header->unique, ENOSYS, NULL, 0);
  }
}

/* The index of the next request with this opcode in the elevator's direction, or of the oldest if it has expired, or -1. */
static int next_with(uint32_t opcode, double expiry) {
  int nearest = -1, oldest = -1;
  for (int i = 0; i < queued; i++) {
    if (queue[i].opcode != opcode) continue;
    /* An offset behind the head wraps around, so it comes last. */
    if (nearest < 0 || queue[i].offset - head < queue[nearest].offset - head) nearest = i;
    if (oldest < 0 || queue[i].arrival < queue[oldest].arrival) oldest = i;
  }
  return oldest >= 0 && completion_time - queue[oldest].arrival > expiry ? oldest : nearest;
}

/* The index of the request to serve next. The queue must not be empty. */
static int schedule(void) {
  static int batch_length, read_batches;
  int next = next_with(FUSE_FSYNC, 0);
  if (next < 0 && ++batch_length < BATCH_REQUESTS) next = next_with(current.opcode, INFINITY);
  if (next >= 0) return next;
  batch_length = 0;
  int next_read = next_with(FUSE_READ, READ_EXPIRY), next_write = next_with(FUSE_WRITE, WRITE_EXPIRY);
  if (next_read >= 0 && (next_write < 0 || read_batches++ < READ_BATCHES_PER_WRITE_BATCH)) return next_read;
  read_batches = 0;
  return next_write;
}

/* The service time of the current request. Counts its seek. */
static double service_time(void) {
  if (iops == 0) return 0;
  double seek = 1 / iops, transfer = current.size / megabytes_per_second / 1e6;
  if (current.opcode == FUSE_FSYNC) return seek / 2;
  if (strcmp(kind, "cloud") == 0) return fmax(seek, transfer);
  double gap = (current.offset - head) / megabytes_per_second / 1e6;
  if (gap >= seek) seeks++;
  return transfer + fmin(gap, seek);
}

static void begin_request(void) {
  int next = schedule();
  current = queue[next];
  queue[next] = queue[--queued];
  is_serving = true;
  double duration = service_time();
  if (current.size > 0) head = current.offset + current.size;
  busy_time += duration;
  completion_time = fmax(completion_time, current.arrival) + duration;
}

static void complete_request(void) {
  static char data[MAX_REQUEST_BYTES];
  is_serving = false;
  if (current.opcode == FUSE_READ) {
    ssize_t bytes = pread(image, data, current.size, current.offset);
    reply(current.id, bytes < 0 ? EIO : 0, data, bytes < 0 ? 0 : bytes);
  } else if (current.opcode == FUSE_WRITE) {
    reply(current.id, 0, &(struct fuse_write_out){.size = current.size}, sizeof(struct fuse_write_out));
  } else {
    reply(current.id, 0, NULL, 0);
  }
}

/* Reads the speed, and writes the counters. Their fixed width makes a truncation unnecessary. */
static void update_files(int speed, int counters) {
  char text[64] = {0};
  if (pread(speed, text, sizeof text - 1, 0) > 0) sscanf(text, "%lf %lf %7s", &iops, &megabytes_per_second, kind);
  int length = snprintf(text, sizeof text, "%12" PRIu64 " %12.0f\n", seeks, busy_time * 1000);
  if (pwrite(counters, text, length, 0) != length) err(1, "counters");
}

int main(int argc, char **argv) {
  static _Alignas(8) char message[MAX_REQUEST_BYTES + 8192];
  if (argc != 2 || chdir(argv[1]) != 0) errx(2, "usage: disk-model DIRECTORY");
  image = open_or_exit("image", O_RDWR);
  fuse = open_or_exit("/dev/fuse", O_RDWR | O_NONBLOCK);
  int speed = open_or_exit("speed", O_RDONLY), counters = open_or_exit("counters", O_WRONLY | O_CREAT);
  char options[100];
  snprintf(options, sizeof options, "fd=%d,rootmode=100000,user_id=0,group_id=0,allow_other", fuse);
  if (mount("disk-model", "device", "fuse", 0, options) != 0 || daemon(0, 0) != 0) err(1, "mount");
  for (double updated = 0;;) {
    if (now() - updated > POLL_INTERVAL) {
      update_files(speed, counters);
      updated = now();
    }
    while (queued < QUEUE_DEPTH && read(fuse, message, sizeof message) > 0) receive((void *)message);
    if (errno == ENODEV || errno == ECONNABORTED) return 0;
    if (is_serving && now() >= completion_time) complete_request();
    if (!is_serving && queued > 0) begin_request();
    double wait = is_serving ? fmin(completion_time - now(), POLL_INTERVAL) : POLL_INTERVAL;
    if (wait > 0) ppoll(&(struct pollfd){.fd = fuse, .events = POLLIN}, 1, &(struct timespec){0, wait * 1e9}, NULL);
  }
}
