/* The system calls on sockets that Node.js has no function for. Each returns a negative error number when it fails. */
#include "addon.h"

#include <errno.h>
#include <limits.h>
#include <sys/sendfile.h>
#include <sys/socket.h>

static napi_value send_bytes(napi_env env, napi_callback_info info) {
  napi_value arguments[2];
  int socket;
  struct iovec bytes;
  if (!get_arguments(env, info, 2, arguments) || !get_descriptor(env, arguments[0], "socket", &socket) ||
      !get_bytes(env, arguments[1], "bytes", &bytes)) {
    return NULL;
  }
  ssize_t sent = send(socket, bytes.iov_base, bytes.iov_len, MSG_NOSIGNAL);
  return number(env, sent < 0 ? -errno : sent);
}

static napi_value send_file(napi_env env, napi_callback_info info) {
  napi_value arguments[5];
  int socket, file;
  struct iovec head;
  int64_t position, length;
  if (!get_arguments(env, info, 5, arguments) || !get_descriptor(env, arguments[0], "socket", &socket) ||
      !get_bytes(env, arguments[1], "head", &head) || !get_descriptor(env, arguments[2], "file", &file) ||
      !get_integer(env, arguments[3], "position", 0, MAX_SAFE_INTEGER, &position) ||
      !get_integer(env, arguments[4], "length", 0, INT_MAX, &length)) {
    return NULL;
  }
  ssize_t sent = send(socket, head.iov_base, head.iov_len, MSG_MORE | MSG_NOSIGNAL);
  if (sent != (ssize_t)head.iov_len) return number(env, sent < 0 ? -errno : sent);
  off_t offset = position;
  ssize_t more = sendfile(socket, file, &offset, length);
  return number(env, more < 0 ? sent : sent + more);
}

static napi_value wake_after(napi_env env, napi_callback_info info) {
  napi_value arguments[2];
  int socket;
  int64_t bytes;
  if (!get_arguments(env, info, 2, arguments) || !get_descriptor(env, arguments[0], "socket", &socket) ||
      !get_integer(env, arguments[1], "bytes", 0, INT_MAX, &bytes)) {
    return NULL;
  }
  int low_water_mark = (int)bytes;
  int result = setsockopt(socket, SOL_SOCKET, SO_RCVLOWAT, &low_water_mark, sizeof low_water_mark);
  return number(env, result < 0 ? -errno : 0);
}

bool export_sockets(napi_env env, napi_value exports) {
  return export_function(env, exports, "send", send_bytes) && export_function(env, exports, "sendFile", send_file) &&
         export_function(env, exports, "wakeAfter", wake_after);
}
