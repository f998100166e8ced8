// A mount of a real cluster, whose operations are called as the kernel would. tools/testing/clients/mount has a real kernel.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import type { Errno } from '@rfs/client/errno';
import { dfsClientOf, ProcessCluster, runRfsInProcess } from '@rfs/testing/cluster';
import { Spool } from '../files/index.js';
import type { InspectionTest, OpenReply } from '../fuse/index.js';
import { createFuseFileSystem, errnoOf, MountContext } from './index.js';

/** Their numbers on Linux. */
export const [O_RDONLY, O_WRONLY, O_RDWR, O_TRUNC, O_APPEND, O_DSYNC] = [0, 1, 2, 0o1000, 0o2000, 0o10000];
export const TEST_ROOT_REQUEST_HEADER = { nodeId: 1, uid: 0, threadId: 0 };
export const NO_ATTRIBUTE_CHANGES = {
  mode: undefined,
  ownerId: undefined,
  groupId: undefined,
  accessedMs: undefined,
  modifiedMs: undefined,
};

export const assertFailsWithErrno = (errno: Errno, call: Promise<unknown>) =>
  assert.rejects(call, (error) => errnoOf(error)?.errno === errno);

/** A cluster with one datanode. */
export async function startMountTestCluster() {
  const settings = ['dfs.replication=1', 'dfs.blocksize=1m', 'dfs.ls.limit=7', 'dfs.heartbeat.interval=1'];
  const cluster = await ProcessCluster.start('--datanodes', '1', ...settings.flatMap((setting) => ['-D', setting]));
  const client = dfsClientOf(cluster);
  const others = new Map<number, DfsClient>();
  const clientFor = (uid: number): DfsClient => {
    if (uid === TEST_ROOT_REQUEST_HEADER.uid) return client;
    const other = others.get(uid) ?? dfsClientOf(cluster, cluster.rpc, `user${uid}`);
    others.set(uid, other);
    return other;
  };
  const spools = mkdtempSync(join(tmpdir(), 'rfs-spools-'));
  return {
    client,
    mount: (path: string, options: Options = {}) => mount(clientFor, join(spools, path), path, options),
    rfs: (...args: string[]) => runRfsInProcess(args, { HADOOP_CONF_DIR: cluster.description.conf }),
    async put(path: string, text: string): Promise<void> {
      const out = await client.create(path);
      await out.write(Buffer.from(text));
      await out.close();
    },
    /** The content that other machines see. */
    async stored(path: string): Promise<string> {
      const input = await client.open(path);
      const bytes = Buffer.alloc(input.lengthBytes);
      await input.read(0, bytes);
      return bytes.toString('latin1');
    },
    async stop() {
      for (const each of [client, ...others.values()]) each.close();
      await cluster.stop();
      rmSync(spools, { recursive: true });
    },
  };
}

interface Options {
  readonly capacityBytes?: number;
  readonly maxFileBytes?: number;
  readonly allowsOthers?: boolean;
  readonly cachesNames?: boolean;
  readonly isInspecting?: InspectionTest;
}

/** A mount of a directory. Its clock stands still. The local user with the id N is `userN` in the cluster. */
async function mount(clientOf: (uid: number) => DfsClient, directory: string, path: string, options: Options) {
  const client = clientOf(TEST_ROOT_REQUEST_HEADER.uid);
  const { capacityBytes = 10_000_000, maxFileBytes = 5_000_000, allowsOthers = false, cachesNames = false } = options;
  await client.mkdirs(path);
  const invalidated: string[] = [];
  const kernel = {
    invalidateAttributes: (nodeId: number) => void invalidated.push(`attributes of ${nodeId}`),
    invalidateName: async (_: number, name: string) => void invalidated.push(`name ${name}`),
  };
  const names = { name: String, number: () => undefined };
  const random = seededRandom(path);
  const spool = new Spool({ directory, capacityBytes, maxFileBytes }, random);
  const deps = { clientOf, users: names, groups: names, clock: new VirtualClock(), random, spool };
  const context = new MountContext((await client.getFileInfo(path))!, kernel, {
    ...deps,
    cacheMs: 1000,
    cachesNames,
    allowsOthers,
    isInspecting: options.isInspecting,
  });
  const files = createFuseFileSystem(context);

  function handleOf(
    nodeId: number,
    { handle, isDirect }: OpenReply,
    flags: number,
    uid = TEST_ROOT_REQUEST_HEADER.uid,
  ) {
    const file = { ...TEST_ROOT_REQUEST_HEADER, uid, nodeId, handle };
    return {
      file,
      isDirect,
      writeBack: (offset: number, text: string) =>
        files.write({ ...file, offset, flags: 0, isWriteback: true, bytes: Buffer.from(text), sizeBytes: text.length }),
      write: (offset: number, data: string | Uint8Array, threadId = 0) =>
        files.write({
          ...file,
          threadId,
          offset,
          flags,
          isWriteback: false,
          bytes: Buffer.from(data),
          sizeBytes: data.length,
        }),
      read: async (offset = 0, sizeBytes = 100) =>
        Buffer.from(await files.read({ ...file, offset, into: new Uint8Array(sizeBytes) })),
      resize: (lengthBytes: number) => files.setattr({ ...file, ...NO_ATTRIBUTE_CHANGES, lengthBytes }),
      length: async () => (await files.getattr(file)).lengthBytes,
      close: () => files.flush(file).finally(() => files.release(file)),
    };
  }
  const lookup = (name: string, parent = TEST_ROOT_REQUEST_HEADER) => files.lookup({ ...parent, name });
  async function open(name: string, flags: number, uid = TEST_ROOT_REQUEST_HEADER.uid, threadId = 0) {
    const { nodeId } = await lookup(name);
    return handleOf(nodeId, await files.open({ uid, threadId, nodeId, flags }), flags, uid);
  }
  async function create(name: string, flags = O_RDWR) {
    const created = await files.create({ ...TEST_ROOT_REQUEST_HEADER, name, flags, mode: 0o666, umask: 0o022 });
    return handleOf(created.nodeId, created, flags);
  }
  return { context, files, invalidated, lookup, open, create, clock: deps.clock, spoolDirectory: directory };
}
