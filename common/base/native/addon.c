/* Registers the addon, and checks the arguments of its functions. */
#include "addon.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MESSAGE_BYTES 200

napi_value throw_range_error(napi_env env, const char *format, ...) {
  char message[MESSAGE_BYTES];
  va_list values;
  va_start(values, format);
  vsnprintf(message, sizeof message, format, values);
  va_end(values);
  napi_throw_range_error(env, nullptr, message);
  return nullptr;
}

static bool refuse_type(napi_env env, const char *name, const char *type) {
  char message[MESSAGE_BYTES];
  snprintf(message, sizeof message, "%s must be %s", name, type);
  napi_throw_type_error(env, nullptr, message);
  return false;
}

bool get_arguments(napi_env env, napi_callback_info info, size_t count, napi_value *arguments) {
  size_t given = count;
  if (napi_get_cb_info(env, info, &given, arguments, nullptr, nullptr) == napi_ok && given == count) return true;
  return refuse_type(env, "the number of arguments", "that of the declaration");
}

bool get_integer(napi_env env, napi_value value, const char *name, int64_t min, int64_t max, int64_t *integer) {
  double given;
  if (napi_get_value_double(env, value, &given) != napi_ok) return refuse_type(env, name, "a number");
  /* NaN fails the first comparison, so only a number in the range is converted. */
  if (given >= (double)min && given <= (double)max && (double)(int64_t)given == given) {
    *integer = (int64_t)given;
    return true;
  }
  throw_range_error(env, "%s must be an integer from %" PRId64 " to %" PRId64 ", but is %g", name, min, max, given);
  return false;
}

bool get_descriptor(napi_env env, napi_value value, const char *name, int *descriptor) {
  int64_t integer;
  if (!get_integer(env, value, name, -1, INT_MAX, &integer)) return false;
  *descriptor = (int)integer;
  return true;
}

bool get_bytes(napi_env env, napi_value value, const char *name, struct iovec *bytes) {
  napi_typedarray_type type;
  napi_status status = napi_get_typedarray_info(env, value, &type, &bytes->iov_len, &bytes->iov_base, nullptr, nullptr);
  return (status == napi_ok && type == napi_uint8_array) || refuse_type(env, name, "a Uint8Array");
}

bool get_length(napi_env env, napi_value array, const char *name, uint32_t max, uint32_t *length) {
  if (napi_get_array_length(env, array, length) == napi_ok && *length <= max) return true;
  throw_range_error(env, "%s must be an array of at most %u elements", name, max);
  return false;
}

napi_value element(napi_env env, napi_value array, uint32_t index) {
  napi_value value;
  return napi_get_element(env, array, index, &value) == napi_ok ? value : nullptr;
}

bool get_text(napi_env env, napi_value value, const char *name, char **text) {
  size_t length;
  if (napi_get_value_string_utf8(env, value, nullptr, 0, &length) == napi_ok && (*text = malloc(length + 1)) != nullptr &&
      napi_get_value_string_utf8(env, value, *text, length + 1, nullptr) == napi_ok && strlen(*text) == length) {
    return true;
  }
  throw_range_error(env, "%s must be a string without null bytes", name);
  return false;
}

napi_value number(napi_env env, int64_t value) {
  napi_value result = nullptr;
  napi_create_int64(env, value, &result);
  return result;
}

napi_value call_result(napi_env env, int64_t result) {
  return number(env, result < 0 ? -errno : result);
}

bool export_function(napi_env env, napi_value exports, const char *name, napi_callback callback) {
  napi_value function;
  return napi_create_function(env, name, NAPI_AUTO_LENGTH, callback, nullptr, &function) == napi_ok &&
         napi_set_named_property(env, exports, name, function) == napi_ok;
}

NAPI_MODULE_INIT() {
  if (export_crc32c(env, exports) && export_descriptors(env, exports) && export_files(env, exports) &&
      export_sockets(env, exports) && export_poller(env, exports)) {
    return exports;
  }
  /* This has no effect if a more specific error has been thrown. */
  napi_throw_error(env, nullptr, "the functions of the addon could not be registered");
  return nullptr;
}
