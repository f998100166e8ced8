export {
  ALGORITHMS,
  type Algorithm,
  algorithmNamed,
  type Checksum,
  type ChecksumType,
  checksumTypeOf,
  type Digest,
  Digester,
  isAlgorithm,
  isDigestOf,
  md5Hex,
} from './algorithms.js';
export { checksumOfParts, etagOfParts } from './parts.js';
