/*
 * Records which thread owns each descriptor that the addon has opened. JavaScript cannot do that: a thread may be terminated
 * between a system call and the next statement.
 */
#include "addon.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define NOBODY 0

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
/* The owner of each descriptor. A descriptor is closed only after its entry has been cleared. */
static uint32_t *owners;
static size_t capacity;
static uint32_t last_owner, thread_count;

static bool make_room(size_t descriptor) {
  if (descriptor < capacity) return true;
  size_t length = 2 * descriptor + 1;
  uint32_t *larger = realloc(owners, length * sizeof *owners);
  if (larger == nullptr) return false;
  memset(larger + capacity, NOBODY, (length - capacity) * sizeof *owners);
  owners = larger;
  capacity = length;
  return true;
}

void set_owned(napi_env env, int descriptor, bool is_owned) {
  void *owner;
  if (descriptor < 0 || napi_get_instance_data(env, &owner) != napi_ok) return;
  pthread_mutex_lock(&lock);
  if (make_room(descriptor)) owners[descriptor] = is_owned ? (uintptr_t)owner : NOBODY;
  pthread_mutex_unlock(&lock);
}

/* Node.js calls this when a thread exits, after its jobs have completed. */
static void close_owned([[maybe_unused]] napi_env env, void *owner, [[maybe_unused]] void *hint) {
  pthread_mutex_lock(&lock);
  for (size_t descriptor = 0; descriptor < capacity; descriptor++) {
    if (owners[descriptor] != (uintptr_t)owner) continue;
    owners[descriptor] = NOBODY;
    /* Closing a file may wait for a disk. */
    pthread_mutex_unlock(&lock);
    close(descriptor);
    pthread_mutex_lock(&lock);
  }
  /* Node.js unloads the addon with the last thread that uses it. */
  if (--thread_count == 0) {
    free(owners);
    owners = nullptr;
    capacity = 0;
  }
  pthread_mutex_unlock(&lock);
}

static napi_value shut_down_sockets_of(napi_env env, napi_callback_info info) {
  napi_value argument;
  int64_t owner;
  if (!get_arguments(env, info, 1, &argument) || !get_integer(env, argument, "owner", 1, INT32_MAX, &owner)) return nullptr;
  pthread_mutex_lock(&lock);
  for (size_t descriptor = 0; descriptor < capacity; descriptor++) {
    /* For a file, this fails without any effect. */
    if (owners[descriptor] == owner) shutdown(descriptor, SHUT_RDWR);
  }
  pthread_mutex_unlock(&lock);
  return nullptr;
}

bool export_descriptors(napi_env env, napi_value exports) {
  pthread_mutex_lock(&lock);
  uint32_t owner = ++last_owner;
  thread_count++;
  pthread_mutex_unlock(&lock);
  return napi_set_instance_data(env, (void *)(uintptr_t)owner, close_owned, nullptr) == napi_ok &&
         napi_set_named_property(env, exports, "descriptorOwner", number(env, owner)) == napi_ok &&
         export_function(env, exports, "shutDownSocketsOf", shut_down_sockets_of);
}
