export { BLAKE3_BYTES, Blake3, blake3 } from './blake3.js';
export { chunkCount, crc32c } from './chunks.js';
export { CRC32_POLYNOMIAL, CRC32C_POLYNOMIAL, CrcCombiner, combineCrcs } from './combine.js';
export { computeChunkCrcs, verifyChunkCrcs } from './native-chunks.js';
