export { decodeBatches, decodeSchema } from './decode.js';
export { encodeBatches } from './encode.js';
export { readArrowFile, readArrowSequentially, recordBatchOffsets } from './file-reader.js';
export {
  type ArrowMessage,
  encapsulateIpcMessage,
  parseMessageHeader,
  readIpcMessages,
  toIpcStream,
} from './messages.js';
