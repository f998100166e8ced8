/* An epoll instance that the event loop of a thread waits for. common/base/src/network/poller.ts is its only user. */
#include "addon.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>
#include <uv.h>

/* These functions are not part of Node-API. Where a runtime lacks them, the addon loads without the poller. */
#pragma weak uv_poll_init
#pragma weak uv_poll_start
#pragma weak uv_close
#pragma weak uv_ref
#pragma weak uv_unref

#define MAX_EVENTS 256

struct poller {
  uv_poll_t handle;
  int epoll;
  napi_env env;
  napi_ref on_event;
  napi_async_context context;
  napi_async_cleanup_hook_handle cleanup;
};

static thread_local struct poller *own;

/* Calls JavaScript, and then runs its microtasks. Returns true if the callback has returned true. */
static bool deliver(struct poller *poller, const struct epoll_event *event) {
  napi_env env = poller->env;
  napi_handle_scope scope;
  napi_value callback, receiver, result;
  bool repeats = false;
  if (napi_open_handle_scope(env, &scope) != napi_ok) return false;
  napi_value arguments[] = {number(env, event->data.u64), number(env, event->events)};
  if (napi_get_reference_value(env, poller->on_event, &callback) == napi_ok && napi_get_global(env, &receiver) == napi_ok) {
    napi_status status = napi_make_callback(env, poller->context, receiver, callback, 2, arguments, &result);
    bool has_thrown = false;
    if (status == napi_ok) napi_get_value_bool(env, result, &repeats);
    else napi_is_exception_pending(env, &has_thrown);
    if (has_thrown && napi_get_and_clear_last_exception(env, &result) == napi_ok) napi_fatal_exception(env, result);
  }
  napi_close_handle_scope(env, scope);
  return repeats;
}

static void on_readable(uv_poll_t *handle, [[maybe_unused]] int status, [[maybe_unused]] int flags) {
  struct poller *poller = handle->data;
  struct epoll_event events[MAX_EVENTS];
  int count = epoll_wait(poller->epoll, events, MAX_EVENTS, 0);
  for (int at = 0; at < count; at++) {
    while (deliver(poller, &events[at])) continue;
  }
}

static void on_closed(uv_handle_t *handle) {
  struct poller *poller = handle->data;
  close(poller->epoll);
  if (poller->cleanup != nullptr) napi_remove_async_cleanup_hook(poller->cleanup);
  free(poller);
}

/* Node.js calls this when the thread exits, and waits for on_closed. */
static void stop([[maybe_unused]] napi_async_cleanup_hook_handle hook, void *data) {
  struct poller *poller = data;
  own = nullptr;
  napi_delete_reference(poller->env, poller->on_event);
  napi_async_destroy(poller->env, poller->context);
  uv_close((uv_handle_t *)&poller->handle, on_closed);
}

static napi_value start_poller(napi_env env, napi_callback_info info) {
  napi_value on_event, name;
  napi_valuetype type;
  uv_loop_t *loop;
  if (!get_arguments(env, info, 1, &on_event)) return nullptr;
  if (napi_typeof(env, on_event, &type) != napi_ok || type != napi_function) {
    return throw_range_error(env, "onEvent must be a function");
  }
  if (own != nullptr) return number(env, -EEXIST);
  int epoll = epoll_create1(EPOLL_CLOEXEC);
  if (epoll < 0) return number(env, -errno);
  struct poller *poller = calloc(1, sizeof *poller);
  int error = poller != nullptr && napi_get_uv_event_loop(env, &loop) == napi_ok ? uv_poll_init(loop, &poller->handle, epoll) : -ENOMEM;
  if (error != 0) {
    close(epoll);
    free(poller);
    return number(env, error);
  }
  poller->handle.data = poller;
  poller->epoll = epoll;
  poller->env = env;
  /* These calls fail only while the thread is being terminated. */
  if (napi_create_string_latin1(env, "poller", NAPI_AUTO_LENGTH, &name) != napi_ok ||
      napi_create_reference(env, on_event, 1, &poller->on_event) != napi_ok ||
      napi_async_init(env, nullptr, name, &poller->context) != napi_ok ||
      napi_add_async_cleanup_hook(env, stop, poller, &poller->cleanup) != napi_ok) {
    uv_close((uv_handle_t *)&poller->handle, on_closed);
    return number(env, -ECANCELED);
  }
  own = poller;
  return number(env, uv_poll_start(&poller->handle, UV_READABLE, on_readable));
}

static napi_value control_poller(napi_env env, napi_callback_info info) {
  napi_value arguments[4];
  int descriptor;
  int64_t operation, events, id;
  if (!get_arguments(env, info, 4, arguments) ||
      !get_integer(env, arguments[0], "operation", EPOLL_CTL_ADD, EPOLL_CTL_MOD, &operation) ||
      !get_descriptor(env, arguments[1], "descriptor", &descriptor) ||
      !get_integer(env, arguments[2], "events", 0, EPOLLIN | EPOLLOUT, &events) ||
      !get_integer(env, arguments[3], "id", 0, MAX_SAFE_INTEGER, &id)) {
    return nullptr;
  }
  struct epoll_event event = {.events = events, .data.u64 = id};
  return call_result(env, epoll_ctl(own == nullptr ? -1 : own->epoll, operation, descriptor, &event));
}

static napi_value ref_poller(napi_env env, napi_callback_info info) {
  napi_value argument;
  int64_t is_referenced;
  if (!get_arguments(env, info, 1, &argument) || !get_integer(env, argument, "isReferenced", 0, 1, &is_referenced)) return nullptr;
  if (own != nullptr) (is_referenced ? uv_ref : uv_unref)((uv_handle_t *)&own->handle);
  return nullptr;
}

bool export_poller(napi_env env, napi_value exports) {
  if (!uv_poll_init || !uv_poll_start || !uv_close || !uv_ref || !uv_unref) return true;
  return export_function(env, exports, "startPoller", start_poller) &&
         export_function(env, exports, "controlPoller", control_poller) && export_function(env, exports, "refPoller", ref_poller);
}
