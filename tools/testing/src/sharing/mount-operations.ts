import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Random } from '@rfs/base/env';
import type { FuseMountHost, LocalUserProcess } from './machine.js';
import {
  type FileOperationStep,
  generateUniqueLines,
  OperationFailedError,
  type SharedFileModel,
  summarizeLineRuns,
} from './model.js';

/** Who runs an operation, and on which file. */
export interface MountOperationContext {
  readonly machine: FuseMountHost;
  readonly user: LocalUserProcess;
  readonly file: SharedFileModel;
  readonly random: Random;
}

/** An operation ends at its first failed step, whose error is thrown into it. */
export type MountOperation = AsyncGenerator<FileOperationStep, void>;

/** Opens the file, runs the steps, and closes it. `close` must fail after a failed write. */
async function* withFile(
  { machine, user, file }: MountOperationContext,
  flags: string,
  steps: (descriptor: number, since: number) => Iterable<FileOperationStep>,
): MountOperation {
  let descriptor = -1;
  let since = 0;
  const open = async (): Promise<void> => {
    since = file.history.length;
    if (flags !== 'r') file.writes.set(machine.name, (file.writes.get(machine.name) ?? 0) + 1);
    descriptor = await user.call('open', join(machine.directory, file.name), flags);
    if (flags === 'w') file.unpublished.set(machine.name, { content: '', since });
  };
  yield { name: `open ${flags}`, run: open };
  let last: FileOperationStep | undefined;
  try {
    for (last of steps(descriptor, since)) yield last;
  } catch (error) {
    if (last?.name === 'close') throw error;
    const closing = user.call('close', descriptor);
    if (last?.name === 'read') await Promise.allSettled([closing]);
    else await assert.rejects(closing, OperationFailedError, `close has succeeded after a failed ${last?.name}`);
    throw error;
  }
}

/** Steps that change a file in the spool. Nothing reaches the cluster before `publish`. */
function spooling(
  { machine, user, file }: MountOperationContext,
  descriptor: number,
  since: number,
  isRewrite: boolean,
) {
  let content = isRewrite ? '' : undefined;
  /** Whatever a failure or a publication leaves, the mount no longer has changes of this program. */
  const ending = (): void => {
    if (content !== undefined) file.unpublished.delete(machine.name);
  };
  const write = (offset: number, text: string): FileOperationStep => ({
    name: 'write',
    async run() {
      file.writes.set(machine.name, (file.writes.get(machine.name) ?? 0) + 1);
      await user.call('write', descriptor, text, offset).catch((error) => {
        ending();
        throw error;
      });
      const old = content ?? file.content;
      content = old.slice(0, offset) + text + old.slice(offset + text.length);
      file.unpublished.set(machine.name, { content, since });
    },
  });
  const publish = (name: 'fsync' | 'close'): FileOperationStep => ({
    name,
    effect: () => content as string,
    async run() {
      await user.call(name, descriptor).finally(ending);
      assert.ok(
        !file.hasForeignChange(machine.name, since),
        'a change was published over a version that it was not based on',
      );
    },
  });
  const close: FileOperationStep = { name: 'close', run: () => user.call('close', descriptor) };
  return { write, finish: (syncs: boolean) => (syncs ? [publish('fsync'), close] : [publish('close')]) };
}

/** Operations that can change a file. One user of a mount runs only one of them on a file at a time. */
export const MOUNT_WRITE_OPERATIONS: Record<string, (program: MountOperationContext) => MountOperation> = {
  rewrite: (program) =>
    withFile(program, 'w', function* (descriptor, since) {
      const { write, finish } = spooling(program, descriptor, since, true);
      const [first, second] = [generateUniqueLines(program.random), generateUniqueLines(program.random)];
      yield* [write(0, first), write(first.length, second), ...finish(program.random.below(2) === 0)];
    }),

  patch: (program) =>
    withFile(program, 'r+', function* (descriptor, since) {
      const { write, finish } = spooling(program, descriptor, since, false);
      // Every content has two lines, so no write is an append.
      yield* [
        write(8, generateUniqueLines(program.random, 9)),
        write(0, generateUniqueLines(program.random, 1)),
        ...finish(program.random.below(2) === 0),
      ];
    }),

  async *append({ machine, user, file, random }) {
    const text = generateUniqueLines(random, 2000);
    yield {
      name: 'open, write and close',
      isAppend: true,
      effect: (before) => before + text,
      mayLeave: (before, after) => after.startsWith(before) && (before + text).startsWith(after),
      async run() {
        const descriptor = await user.call('open', join(machine.directory, file.name), 'a');
        await user.call('write', descriptor, text).finally(() => user.call('close', descriptor));
      },
    };
  },
};

/** Operations that must not change or publish anything. */
export const MOUNT_READ_OPERATIONS: Record<string, (program: MountOperationContext) => MountOperation> = {
  /** Gets one version, unless a program on the same mount writes meanwhile. */
  slowRead(program) {
    const { machine, user, file } = program;
    const [writes, isShared] = [file.writes.get(machine.name), file.unpublished.has(machine.name)];
    return withFile(program, 'r', function* (descriptor, since) {
      let content = '';
      const read = async (sizeBytes?: number): Promise<void> => {
        content += await user.call('read', descriptor, sizeBytes);
        if (sizeBytes !== undefined || isShared || writes !== file.writes.get(machine.name)) return;
        const versions = file.withAppends(since);
        assert.ok(
          versions.includes(content),
          `read ${summarizeLineRuns(content)} of ${versions.map(summarizeLineRuns)}`,
        );
      };
      for (const sizeBytes of [8, 8, undefined]) yield { name: 'read', run: () => read(sizeBytes) };
      yield { name: 'close', run: () => user.call('close', descriptor) };
    });
  },

  /** Sees the last close anywhere, and the writes on its own mount. */
  async *cat({ machine, user, file }) {
    const run = async (): Promise<void> => {
      const descriptor = await user.call('open', join(machine.directory, file.name), 'r');
      const content = await user.call('read', descriptor).finally(() => user.call('close', descriptor));
      const local = file.unpublished.get(machine.name);
      // A client that replaces a file gives it another inode, which has no local changes.
      const mayBeStored = local === undefined || file.hasForeignChange(machine.name, local.since);
      const isRight = content === local?.content || (mayBeStored && content === file.content);
      assert.ok(
        isRight,
        `read ${summarizeLineRuns(content)} instead of ${summarizeLineRuns(local?.content ?? file.content)}`,
      );
    };
    yield { name: 'open, read and close', run };
  },

  async *touch({ machine, user, file }) {
    const run = async (): Promise<void> => {
      const descriptor = await user.call('open', join(machine.directory, file.name), 'r+');
      await user.call('fsync', descriptor).finally(() => user.call('close', descriptor));
      await user.call('touch', join(machine.directory, file.name));
    };
    yield { name: 'open, fsync, close and utimes', run };
  },
};
