import assert from 'node:assert/strict';
import { constants } from 'node:os';
import { test } from 'node:test';
import { ErrnoError, type FuseFileSystem, FuseSession } from './index.js';
import { encodeFuseStruct } from './replies.js';

const { ENOSYS, EILSEQ, ENAMETOOLONG, EIO } = constants.errno;
const [LOOKUP, FORGET, READ, WRITE, INIT, IOCTL] = [1, 2, 15, 16, 26, 39];

/** Serves the requests, numbered from 0, for inode 7 and user 1000. Returns the replies by these numbers. */
async function serve(files: Partial<FuseFileSystem>, ...requests: (readonly [opcode: number, ...body: Buffer[]])[]) {
  const waiting = requests.map(([opcode, ...body], unique) => {
    const header = [encodeFuseStruct([], [0, opcode]), encodeFuseStruct([unique, 7], [1000, 1000, 1, 0])];
    const buffer = Buffer.alloc(1024);
    return buffer.subarray(0, Buffer.concat([...header, ...body]).copy(buffer));
  });
  const replies: { error: number; body: Buffer }[] = [];
  const send = (pieces: readonly Uint8Array[]): void => {
    const bytes = Buffer.concat(pieces);
    assert.equal(bytes.readUInt32LE(0), bytes.length);
    replies[bytes.readUInt32LE(8)] = { error: Math.abs(bytes.readInt32LE(4)), body: bytes.subarray(16) };
  };
  const session = new FuseSession({
    next: async () => waiting.shift(),
    release: (request) => new Uint8Array(request.buffer).fill(0xff),
    send,
    sendInBackground: async (all) => send(all),
  });
  await session.serve(files as FuseFileSystem, (error) =>
    error instanceof ErrnoError ? error : new ErrnoError('EIO'),
  );
  return replies;
}

test('INIT takes only capabilities that the kernel offers, and never its write-back cache', async () => {
  const [asyncRead, writeBack] = [1, 1 << 16];
  const [reply] = await serve({}, [INIT, encodeFuseStruct([], [7, 46, 131_072, asyncRead | writeBack])]);
  assert.deepEqual([reply?.body.length, reply?.body.readUInt32LE(12)], [64, asyncRead]);
});

test('a write beyond 4 GiB arrives with its offset, its user and its bytes', async () => {
  const seen: unknown[] = [];
  const write: FuseFileSystem['write'] = async ({ nodeId, uid, handle, offset, bytes }) => {
    await new Promise(setImmediate);
    seen.push(nodeId, uid, handle, offset, String(bytes));
  };
  const [reply] = await serve({ write }, [
    WRITE,
    encodeFuseStruct([3, 2 ** 40 + 1], [4, 0, 0, 0, 0, 0]),
    Buffer.from('data'),
  ]);
  assert.deepEqual(seen, [7, 1000, 3, 2 ** 40 + 1, 'data']);
  assert.equal(reply?.body.readUInt32LE(0), 4);
});

test('concurrent reads keep their memory until their replies are sent', async () => {
  const read: FuseFileSystem['read'] = async ({ offset, into }) => {
    into.fill(offset);
    await new Promise(setImmediate);
    return into;
  };
  const readAt = (offset: number) => [READ, encodeFuseStruct([3, offset], [offset, 0, 0, 0, 0, 0])] as const;
  const replies = await serve({ read }, readAt(2), readAt(3));
  assert.deepEqual(
    replies.map(({ body }) => body.join('')),
    ['22', '333'],
  );
});

test('bad names, unknown requests and bugs fail one call each, and FORGET gets no reply', async () => {
  const replies = await serve(
    { lookup: () => Promise.reject(new TypeError('a bug')), forget: async () => undefined },
    [FORGET, encodeFuseStruct([1])],
    [LOOKUP, Buffer.from([0xff, 0])],
    [LOOKUP, Buffer.from(`${'x'.repeat(256)}\0`)],
    [LOOKUP, Buffer.from('x\0')],
    [IOCTL],
  );
  assert.deepEqual(
    Array.from(replies, (reply) => reply?.error),
    [undefined, EILSEQ, ENAMETOOLONG, EIO, ENOSYS],
  );
});

test('names are invalidated one at a time, so that a thread is left to read requests', async () => {
  const waiting: number[] = [];
  let running = 0;
  const sendInBackground = async (): Promise<void> => {
    waiting.push(++running);
    await new Promise(setImmediate);
    running--;
  };
  const session = new FuseSession({
    next: async () => undefined,
    release: assert.fail as never,
    send: assert.fail as never,
    sendInBackground,
  });
  await Promise.all(['a', 'b', 'c'].map((name) => session.invalidateName(1, name)));
  assert.deepEqual(waiting, [1, 1, 1]);
});
