/*
 * The CRC32C of many chunks, with the processor's instruction: SSE 4.2 on x64, and the CRC extension on arm64. An instruction
 * takes up to three cycles, but the next can begin after one. So four chunks are computed at the same time.
 */
#include "addon.h"

#include <limits.h>
#include <string.h>

#if defined(__x86_64__)
#include <cpuid.h>
#include <nmmintrin.h>

#define USES_CRC __attribute__((target("sse4.2,crc32")))
#define CRC_OF_WORD _mm_crc32_u64
#define CRC_OF_BYTE _mm_crc32_u8
typedef uint64_t crc_register;

static bool has_crc_instruction(void) {
  unsigned int eax, ebx, ecx, edx;
  return __get_cpuid(1, &eax, &ebx, &ecx, &edx) && (ecx & bit_SSE4_2);
}
#elif defined(__aarch64__) && defined(__AARCH64EL__)
#include <sys/auxv.h>

/* The functions of arm_acle.h need a compiler option in older versions of Clang. */
#ifdef __clang__
#define USES_CRC __attribute__((target("crc")))
#define CRC_OF_WORD __builtin_arm_crc32cd
#define CRC_OF_BYTE __builtin_arm_crc32cb
#else
#define USES_CRC __attribute__((target("+crc")))
#define CRC_OF_WORD __builtin_aarch64_crc32cx
#define CRC_OF_BYTE __builtin_aarch64_crc32cb
#endif
typedef uint32_t crc_register;

static bool has_crc_instruction(void) { return getauxval(AT_HWCAP) & HWCAP_CRC32; }
#else
#error "the addon is for x64 and arm64"
#endif

#define LANES 4
#define CHECKSUM_BYTES 4

struct chunks {
  const uint8_t *data;
  size_t bytes, chunk_bytes;
  uint8_t *sums;
};

static uint64_t word_at(const uint8_t *from) {
  uint64_t word;
  memcpy(&word, from, sizeof word);
  return word;
}

USES_CRC static uint32_t crc_of(const uint8_t *from, size_t bytes) {
  crc_register crc = 0xffffffff;
  for (; bytes >= 8; from += 8, bytes -= 8) crc = CRC_OF_WORD(crc, word_at(from));
  for (; bytes > 0; from++, bytes--) crc = CRC_OF_BYTE(crc, *from);
  return ~crc;
}

/* The CRCs of LANES chunks, whose length is a multiple of 8. */
USES_CRC static void crcs_of(const uint8_t *from, size_t chunk_bytes, uint32_t *into) {
  crc_register a = 0xffffffff, b = a, c = a, d = a;
  for (const uint8_t *end = from + chunk_bytes; from < end; from += 8) {
    a = CRC_OF_WORD(a, word_at(from));
    b = CRC_OF_WORD(b, word_at(from + chunk_bytes));
    c = CRC_OF_WORD(c, word_at(from + 2 * chunk_bytes));
    d = CRC_OF_WORD(d, word_at(from + 3 * chunk_bytes));
  }
  into[0] = ~a, into[1] = ~b, into[2] = ~c, into[3] = ~d;
}

/* The CRCs of the chunks from number `first` on. Returns how many there are, at most LANES; 0 after the last chunk. */
static size_t next_crcs(const struct chunks *all, size_t first, uint32_t *into) {
  size_t start = first * all->chunk_bytes;
  if (start >= all->bytes) return 0;
  size_t left = all->bytes - start;
  if (all->chunk_bytes % 8 == 0 && left >= LANES * all->chunk_bytes) {
    crcs_of(all->data + start, all->chunk_bytes, into);
    return LANES;
  }
  into[0] = crc_of(all->data + start, left < all->chunk_bytes ? left : all->chunk_bytes);
  return 1;
}

/* Reads the arguments (data, bytesPerChecksum, checksums). Returns false after it has thrown an error. */
static bool get_chunks(napi_env env, napi_callback_info info, struct chunks *all) {
  napi_value arguments[3];
  struct iovec data, sums;
  int64_t chunk_bytes;
  if (!get_arguments(env, info, 3, arguments) || !get_bytes(env, arguments[0], "data", &data) ||
      !get_integer(env, arguments[1], "bytesPerChecksum", 1, UINT_MAX, &chunk_bytes) ||
      !get_bytes(env, arguments[2], "checksums", &sums)) {
    return false;
  }
  size_t needed = CHECKSUM_BYTES * ((data.iov_len + chunk_bytes - 1) / chunk_bytes);
  if (sums.iov_len < needed) {
    throw_range_error(env, "checksums must have %zu bytes, but has %zu", needed, sums.iov_len);
    return false;
  }
  *all = (struct chunks){data.iov_base, data.iov_len, chunk_bytes, sums.iov_base};
  return true;
}

static napi_value find_bad_chunk(napi_env env, napi_callback_info info) {
  struct chunks all;
  if (!get_chunks(env, info, &all)) return nullptr;
  uint32_t crcs[LANES], stored;
  for (size_t first = 0, count; (count = next_crcs(&all, first, crcs)) > 0; first += count) {
    for (size_t i = 0; i < count; i++) {
      memcpy(&stored, all.sums + CHECKSUM_BYTES * (first + i), CHECKSUM_BYTES);
      if (stored != __builtin_bswap32(crcs[i])) return number(env, first + i);
    }
  }
  return number(env, -1);
}

static napi_value compute_chunks(napi_env env, napi_callback_info info) {
  struct chunks all;
  if (!get_chunks(env, info, &all)) return nullptr;
  uint32_t crcs[LANES];
  for (size_t first = 0, count; (count = next_crcs(&all, first, crcs)) > 0; first += count) {
    for (size_t i = 0; i < count; i++) {
      uint32_t stored = __builtin_bswap32(crcs[i]);
      memcpy(all.sums + CHECKSUM_BYTES * (first + i), &stored, CHECKSUM_BYTES);
    }
  }
  return nullptr;
}

bool export_crc32c(napi_env env, napi_value exports) {
  if (!has_crc_instruction()) {
    napi_throw_error(env, nullptr, "the processor has no CRC32C instruction");
    return false;
  }
  return export_function(env, exports, "findBadChunk", find_bad_chunk) &&
         export_function(env, exports, "computeChunks", compute_chunks);
}
