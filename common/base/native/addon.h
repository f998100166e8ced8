/*
 * The native addon of rfs, for Linux on x64 and arm64. common/base/src/system/addon.ts declares and documents its functions.
 * Include this file first: it selects the features of the C library.
 */
#ifndef RFS_ADDON_H
#define RFS_ADDON_H

#define _GNU_SOURCE
/* Selects the same symbols as Node.js, such as open64, which the fault injection of the tests intercepts. */
#define _FILE_OFFSET_BITS 64
#define NAPI_VERSION 8
#include <node_api.h>
#include <stdint.h>
#include <sys/uio.h>

/* JavaScript's Number.MAX_SAFE_INTEGER. The sum of two such numbers fits in an int64_t. */
#define MAX_SAFE_INTEGER 9007199254740991LL

/*
 * The readers of arguments. Each returns false after it has thrown a TypeError or a RangeError that contains `name`. The
 * caller must then return to JavaScript. A `value` of nullptr, as from a failed call of Node-API, is refused.
 */

/* Reads exactly `count` arguments. */
bool get_arguments(napi_env env, napi_callback_info info, size_t count, napi_value *arguments);
/* Reads an integer from `min` to `max`, inclusive. */
bool get_integer(napi_env env, napi_value value, const char *name, int64_t min, int64_t max, int64_t *integer);
/* Reads a file descriptor. Node.js reports -1 for a socket without one, which then fails with EBADF. */
bool get_descriptor(napi_env env, napi_value value, const char *name, int *descriptor);
/* Reads the address and length of a Uint8Array. They are valid while JavaScript keeps the array. */
bool get_bytes(napi_env env, napi_value value, const char *name, struct iovec *bytes);

/* Throws a RangeError with a message in the format of printf, and returns nullptr. */
napi_value throw_range_error(napi_env env, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Reads the length of an array of at most `max` elements. It and `element` also fail while the thread is being terminated. */
bool get_length(napi_env env, napi_value array, const char *name, uint32_t max, uint32_t *length);
/* An element of an array, or nullptr. */
napi_value element(napi_env env, napi_value array, uint32_t index);
/* Reads a string without null bytes. The caller frees `*text`, which must be nullptr before, also after a failure. */
bool get_text(napi_env env, napi_value value, const char *name, char **text);

/* Makes this thread the owner of a descriptor, which is then closed when the thread exits. Undo that before closing it. */
void set_owned(napi_env env, int descriptor, bool is_owned);

napi_value number(napi_env env, int64_t value);
/* The result of a system call, or the negative error number if it is negative. */
napi_value call_result(napi_env env, int64_t result);
bool export_function(napi_env env, napi_value exports, const char *name, napi_callback callback);

/* Each subject adds its functions to the exports, once per thread. False prevents the addon from loading. */
bool export_crc32c(napi_env env, napi_value exports);
bool export_descriptors(napi_env env, napi_value exports);
bool export_poller(napi_env env, napi_value exports);
bool export_files(napi_env env, napi_value exports);
bool export_sockets(napi_env env, napi_value exports);

#endif
