export {
  CHECKSUM_ALGORITHMS,
  type Checksum,
  type ChecksumAlgorithm,
  type ChecksumType,
  type ContentDigest,
  checksumTypeOf,
  EtagAndChecksumHasher,
  isChecksumAlgorithm,
  isWellFormedDigest,
  md5Hex,
  parseChecksumAlgorithm,
} from './algorithms.js';
export { checksumOfParts, etagOfParts } from './parts.js';
