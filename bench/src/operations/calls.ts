import type { ExtendedBlockProto } from '@rfs/protocol/messages';
import type { RpcCall } from '../load/index.js';

export const BLOCK_BYTES = 128 * 1024 * 1024;
const CLIENT = 'bench';
const FILE_MODE = { perm: 0o644 };
const DIRECTORY_MODE = { perm: 0o755 };
/** CreateFlagProto.CREATE. */
const CREATE = 1;

export function getFileInfoCall(src: string): RpcCall {
  return { method: 'getFileInfo', message: { src } };
}

export function mkdirsCall(src: string): RpcCall {
  return { method: 'mkdirs', message: { src, masked: DIRECTORY_MODE, createParent: true } };
}

export function createFileCall(src: string): RpcCall {
  return {
    method: 'create',
    message: {
      src,
      masked: FILE_MODE,
      clientName: CLIENT,
      createFlag: CREATE,
      createParent: true,
      replication: 3,
      blockSize: BLOCK_BYTES,
      cryptoProtocolVersion: [],
    },
  };
}

/** `previous` is the last block that the file has. */
export function addBlockCall(src: string, previous?: ExtendedBlockProto): RpcCall {
  return {
    method: 'addBlock',
    message: { src, clientName: CLIENT, previous, excludeNodes: [], favoredNodes: [], flags: [] },
  };
}

export function completeFileCall(src: string, last?: ExtendedBlockProto): RpcCall {
  return { method: 'complete', message: { src, clientName: CLIENT, last } };
}

export function getListingCall(src: string): RpcCall {
  return { method: 'getListing', message: { src, startAfter: new Uint8Array(0), needLocation: false } };
}

export function getBlockLocationsCall(src: string): RpcCall {
  return { method: 'getBlockLocations', message: { src, offset: 0, length: BLOCK_BYTES } };
}

export function renameCall(src: string, dst: string): RpcCall {
  return { method: 'rename2', message: { src, dst, overwriteDest: false } };
}

export function deleteCall(src: string, recursive = false): RpcCall {
  return { method: 'delete', message: { src, recursive } };
}
