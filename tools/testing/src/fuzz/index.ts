export { lengthPrefixedFrame, writeVarintDelimited } from './fuzzer.js';
export { servedRpcProtocols } from './rpc-fuzzer.js';
export { S3Fuzzer } from './s3-fuzzer.js';
