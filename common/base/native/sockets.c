/* System calls on non-blocking sockets. Each returns a negative error number when it fails. */
#include "addon.h"

#include <arpa/inet.h>
#include <errno.h>
#include <limits.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <unistd.h>

#define SOCKET_FLAGS (SOCK_NONBLOCK | SOCK_CLOEXEC)
#define MAX_PIECES 1024

union address {
  struct sockaddr any;
  struct sockaddr_in ipv4;
  struct sockaddr_in6 ipv6;
};

/* Reads `count` arguments, of which the first is a socket. */
static bool get_socket(napi_env env, napi_callback_info info, size_t count, napi_value *arguments, int *socket) {
  return get_arguments(env, info, count, arguments) && get_descriptor(env, arguments[0], "socket", socket);
}

static napi_value accept_socket(napi_env env, napi_callback_info info) {
  napi_value argument;
  int listening;
  if (!get_socket(env, info, 1, &argument, &listening)) return nullptr;
  int accepted = accept4(listening, nullptr, nullptr, SOCKET_FLAGS);
  if (accepted >= 0) set_owned(env, accepted, true);
  return call_result(env, accepted);
}

static bool parse_address(const char *host, uint16_t port, union address *address) {
  address->ipv4 = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port)};
  if (inet_pton(AF_INET, host, &address->ipv4.sin_addr) == 1) return true;
  address->ipv6 = (struct sockaddr_in6){.sin6_family = AF_INET6, .sin6_port = htons(port)};
  return inet_pton(AF_INET6, host, &address->ipv6.sin6_addr) == 1;
}

static napi_value connect_socket(napi_env env, napi_callback_info info) {
  napi_value arguments[2];
  char *host = nullptr;
  int64_t port;
  union address address = {.ipv6 = {0}};
  bool is_read = get_arguments(env, info, 2, arguments) && get_text(env, arguments[0], "host", &host) &&
                 get_integer(env, arguments[1], "port", 0, UINT16_MAX, &port);
  bool is_address = is_read && parse_address(host, port, &address);
  free(host);
  if (!is_address) return is_read ? number(env, -EINVAL) : nullptr;
  int opened = socket(address.any.sa_family, SOCK_STREAM | SOCKET_FLAGS, 0);
  if (opened < 0) return number(env, -errno);
  if (connect(opened, &address.any, sizeof address) != 0 && errno != EINPROGRESS) {
    int error = errno;
    close(opened);
    return number(env, -error);
  }
  set_owned(env, opened, true);
  return number(env, opened);
}

static napi_value close_socket(napi_env env, napi_callback_info info) {
  napi_value argument;
  int socket;
  if (!get_socket(env, info, 1, &argument, &socket)) return nullptr;
  set_owned(env, socket, false);
  return call_result(env, close(socket));
}

static napi_value end_sending(napi_env env, napi_callback_info info) {
  napi_value argument;
  int socket;
  return get_socket(env, info, 1, &argument, &socket) ? call_result(env, shutdown(socket, SHUT_WR)) : nullptr;
}

static napi_value address_of(napi_env env, napi_callback_info info) {
  napi_value arguments[2], result, text;
  int socket;
  int64_t is_remote;
  if (!get_socket(env, info, 2, arguments, &socket) || !get_integer(env, arguments[1], "isRemote", 0, 1, &is_remote)) return nullptr;
  union address address;
  socklen_t length = sizeof address;
  int failed = is_remote ? getpeername(socket, &address.any, &length) : getsockname(socket, &address.any, &length);
  if (failed) return number(env, -errno);
  bool is_ipv4 = address.any.sa_family == AF_INET;
  const void *bytes = is_ipv4 ? (void *)&address.ipv4.sin_addr : (void *)&address.ipv6.sin6_addr;
  char host[INET6_ADDRSTRLEN];
  if (inet_ntop(address.any.sa_family, bytes, host, sizeof host) == nullptr) return number(env, -errno);
  bool is_made = napi_create_array_with_length(env, 2, &result) == napi_ok &&
                 napi_create_string_latin1(env, host, NAPI_AUTO_LENGTH, &text) == napi_ok &&
                 napi_set_element(env, result, 0, text) == napi_ok &&
                 napi_set_element(env, result, 1, number(env, ntohs(is_ipv4 ? address.ipv4.sin_port : address.ipv6.sin6_port))) == napi_ok;
  return is_made ? result : number(env, -ENOMEM);
}

static napi_value receive(napi_env env, napi_callback_info info) {
  napi_value arguments[2];
  int socket;
  struct iovec into;
  if (!get_socket(env, info, 2, arguments, &socket) || !get_bytes(env, arguments[1], "into", &into)) return nullptr;
  return call_result(env, recv(socket, into.iov_base, into.iov_len, 0));
}

static napi_value send_pieces(napi_env env, napi_callback_info info) {
  napi_value arguments[2];
  int socket;
  uint32_t count;
  struct iovec pieces[MAX_PIECES];
  if (!get_socket(env, info, 2, arguments, &socket) || !get_length(env, arguments[1], "pieces", MAX_PIECES, &count)) return nullptr;
  for (uint32_t at = 0; at < count; at++) {
    if (!get_bytes(env, element(env, arguments[1], at), "piece", &pieces[at])) return nullptr;
  }
  return call_result(env, sendmsg(socket, &(struct msghdr){.msg_iov = pieces, .msg_iovlen = count}, MSG_NOSIGNAL));
}

static napi_value send_bytes(napi_env env, napi_callback_info info) {
  napi_value arguments[2];
  int socket;
  struct iovec bytes;
  if (!get_socket(env, info, 2, arguments, &socket) || !get_bytes(env, arguments[1], "bytes", &bytes)) return nullptr;
  return call_result(env, send(socket, bytes.iov_base, bytes.iov_len, MSG_NOSIGNAL));
}

static napi_value send_file(napi_env env, napi_callback_info info) {
  napi_value arguments[5];
  int socket, file;
  struct iovec head;
  int64_t position, length;
  if (!get_socket(env, info, 5, arguments, &socket) || !get_bytes(env, arguments[1], "head", &head) ||
      !get_descriptor(env, arguments[2], "file", &file) ||
      !get_integer(env, arguments[3], "position", 0, MAX_SAFE_INTEGER, &position) ||
      !get_integer(env, arguments[4], "length", 0, INT_MAX, &length)) {
    return nullptr;
  }
  ssize_t sent = send(socket, head.iov_base, head.iov_len, MSG_MORE | MSG_NOSIGNAL);
  if (sent != (ssize_t)head.iov_len) return call_result(env, sent);
  off_t offset = position;
  ssize_t more = sendfile(socket, file, &offset, length);
  return number(env, more < 0 ? sent : sent + more);
}

/* Reads the arguments of getsockopt and setsockopt, except for the fourth. */
static bool get_option_name(napi_env env, napi_callback_info info, napi_value *arguments, int *socket, int64_t *level, int64_t *name) {
  return get_socket(env, info, 4, arguments, socket) && get_integer(env, arguments[1], "level", 0, INT_MAX, level) &&
         get_integer(env, arguments[2], "name", 0, INT_MAX, name);
}

static napi_value get_option(napi_env env, napi_callback_info info) {
  napi_value arguments[4];
  int socket;
  int64_t level, name;
  struct iovec into;
  if (!get_option_name(env, info, arguments, &socket, &level, &name) || !get_bytes(env, arguments[3], "into", &into)) return nullptr;
  socklen_t length = into.iov_len;
  return call_result(env, getsockopt(socket, level, name, into.iov_base, &length));
}

static napi_value set_option(napi_env env, napi_callback_info info) {
  napi_value arguments[4];
  int socket;
  int64_t level, name, value;
  if (!get_option_name(env, info, arguments, &socket, &level, &name) || !get_integer(env, arguments[3], "value", 0, INT_MAX, &value)) {
    return nullptr;
  }
  return call_result(env, setsockopt(socket, level, name, &(int){value}, sizeof(int)));
}

bool export_sockets(napi_env env, napi_value exports) {
  return export_function(env, exports, "accept", accept_socket) && export_function(env, exports, "connect", connect_socket) &&
         export_function(env, exports, "closeSocket", close_socket) && export_function(env, exports, "endSending", end_sending) &&
         export_function(env, exports, "addressOf", address_of) && export_function(env, exports, "receive", receive) &&
         export_function(env, exports, "send", send_bytes) && export_function(env, exports, "sendPieces", send_pieces) &&
         export_function(env, exports, "sendFile", send_file) && export_function(env, exports, "getOption", get_option) &&
         export_function(env, exports, "setOption", set_option);
}
