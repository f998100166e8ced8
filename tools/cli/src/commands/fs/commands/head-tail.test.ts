import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '@rfs/base/system';
import { refusalError } from '@rfs/protocol/exceptions';
import type { OpenOptions } from '../filesystems/contract.js';
import { OpenWrites } from '../framework/open-writes.js';
import type { FsShellContext } from '../framework/shell.js';
import { TailCommand } from './head-tail.js';

/** Follows a file that `replacement` replaces between the second status and its read, and that is deleted later. */
async function follow(replacement: string): Promise<string> {
  let [out, opens] = ['', 0];
  const current = () => (opens < 2 ? { fileId: 1, text: 'old\n' } : { fileId: 2, text: replacement });
  const files = {
    async status() {
      const { fileId, text } = current();
      return opens > 3 ? undefined : { kind: 'file', fileId, lengthBytes: text.length };
    },
    async open(_: string, { fromByte = 0 }: OpenOptions) {
      opens++;
      const { text } = current();
      if (fromByte > text.length) throw refusalError('EOFException', 'Cannot seek after EOF');
      return Object.assign([Buffer.from(text.slice(fromByte))], { close: async () => undefined });
    },
  };
  const shell = {
    clock: systemClock,
    systems: { of: () => files },
    out: {
      bytes: async (chunk: Buffer) => (out += chunk),
      flush: async () => undefined,
      settle: async () => undefined,
    },
    err: { line: () => undefined, settle: async () => undefined },
    writes: new OpenWrites(undefined),
  };
  await new TailCommand(shell as unknown as FsShellContext, 'tail').run(['-f', '-s', '1', '/log']);
  return out;
}

test('tail -f shows a file from its start that takes the name just before a read', async () => {
  for (const replacement of ['x\n', 'a longer file\n']) assert.equal(await follow(replacement), `old\n${replacement}`);
});
