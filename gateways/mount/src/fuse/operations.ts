import {
  attrOut,
  direntsOut,
  type Entry,
  entryOut,
  type Opened,
  openOut,
  statfsOut,
  struct,
  xattrOut,
} from './replies.js';
import { afterText, attributeChanges, forgotten, type Header, name, range, text, uint64 } from './requests.js';

/** The opcode and codec of one FUSE operation. */
export interface Operation<Request, Result> {
  readonly opcode: number;
  readonly decode: (body: Buffer) => Request;
  /** Undefined: the kernel expects no reply. */
  readonly encode: (result: Result, request: Request) => readonly Uint8Array[] | undefined;
}

function operation<Request, Result>(
  opcode: number,
  decode: Operation<Request, Result>['decode'],
  encode: Operation<Request, Result>['encode'],
): Operation<Request, Result> {
  return { opcode, decode, encode };
}

/** Marks a write as the writeback of a mapping's dirty pages, as opposed to a program's write(2). */
const FUSE_WRITE_CACHE = 1;
/** Set when the kernel needs the length for a read or a seek. stat(2) and fstat(2) do not set this flag. */
const FUSE_GETATTR_FH = 1;

const nothing = () => ({});
const named = (body: Buffer) => ({ name: name(body, 0) });
const handle = (body: Buffer) => ({ handle: uint64(body, 0) });
const flags = (body: Buffer) => ({ flags: body.readUInt32LE(0) });
const sized = (body: Buffer) => ({ sizeBytes: body.readUInt32LE(0) });
const modeAt = (body: Buffer, at: number) => ({ mode: body.readUInt32LE(at), umask: body.readUInt32LE(at + 4) });
const renaming = (body: Buffer, namesAt: number, flags: number) => ({
  name: name(body, namesAt),
  newParentId: uint64(body, 0),
  newName: name(afterText(body, namesAt), 0),
  flags,
});

// biome-ignore lint/suspicious/noConfusingVoidType: it is the result of a function that returns nothing
type Nothing = void;
const empty = (_: Nothing) => [];
const noReply = (_: Nothing) => undefined;
const data = (bytes: Uint8Array) => [bytes];

/** The requests that are served, with the opcodes of <linux/fuse.h>. All others get ENOSYS. */
export const OPERATIONS = {
  lookup: operation(1, named, entryOut),
  forget: operation(2, (body) => ({ lookups: uint64(body, 0) }), noReply),
  getattr: operation(
    3,
    (body): { isForRead?: boolean } => ({ isForRead: (body.readUInt32LE(0) & FUSE_GETATTR_FH) !== 0 }),
    attrOut,
  ),
  setattr: operation(4, attributeChanges, attrOut),
  readlink: operation(5, nothing, data),
  symlink: operation(6, (body) => ({ name: name(body, 0), target: text(afterText(body, 0), 0) }), entryOut),
  mknod: operation(
    8,
    (body) => ({ mode: body.readUInt32LE(0), umask: body.readUInt32LE(8), name: name(body, 16) }),
    entryOut,
  ),
  mkdir: operation(9, (body) => ({ ...modeAt(body, 0), name: name(body, 8) }), entryOut),
  unlink: operation(10, named, empty),
  rmdir: operation(11, named, empty),
  rename: operation(12, (body) => renaming(body, 8, 0), empty),
  link: operation(13, nothing, entryOut),
  open: operation(14, flags, openOut),
  read: operation(15, range, data),
  write: operation(
    16,
    (body) => ({
      ...range(body),
      flags: body.readUInt32LE(32),
      isWriteback: (body.readUInt32LE(20) & FUSE_WRITE_CACHE) !== 0,
      bytes: body.subarray(40),
    }),
    (_: Nothing, { bytes }) => [struct([], [bytes.length, 0])],
  ),
  statfs: operation(17, nothing, statfsOut),
  release: operation(18, handle, empty),
  fsync: operation(20, handle, empty),
  setxattr: operation(
    21,
    (body) => ({ flags: body.readUInt32LE(4), name: text(body, 8), value: afterText(body, 8) }),
    empty,
  ),
  getxattr: operation(22, (body) => ({ ...sized(body), name: text(body, 8) }), xattrOut),
  listxattr: operation(23, sized, xattrOut),
  removexattr: operation(24, (body) => ({ name: text(body, 0) }), empty),
  flush: operation(25, handle, empty),
  opendir: operation(27, nothing, openOut),
  releasedir: operation(29, handle, empty),
  access: operation(34, (body) => ({ bits: body.readUInt32LE(0) }), empty),
  create: operation(
    35,
    (body) => ({ ...flags(body), ...modeAt(body, 4), name: name(body, 16) }),
    (created: Entry & Opened) => [...entryOut(created), ...openOut(created)],
  ),
  batchForget: operation(42, (body) => ({ inodes: forgotten(body) }), noReply),
  readdirplus: operation(44, range, direntsOut),
  rename2: operation(45, (body) => renaming(body, 16, body.readUInt32LE(8)), empty),
};

type Rows = typeof OPERATIONS;

/** The fields of a request. */
export type RequestOf<Name extends keyof Rows> = Header & ReturnType<Rows[Name]['decode']>;

/** A file system as the kernel sees it. Calls may run concurrently. */
export type FileSystem = {
  readonly [Name in keyof Rows]: (request: RequestOf<Name>) => Promise<Parameters<Rows[Name]['encode']>[0]>;
};
