import assert from 'node:assert/strict';
import type { ExtendedBlockProto } from '@rfs/protocol/messages';
import type { RequestOf } from '@rfs/protocol/service';
import { toBlockRef } from '../../clients/writes/block-command-inputs.js';
import { MeteredNamenode } from './metered-namenode.fixture.js';

export const BLOCK_BYTES = 1 << 20;
export const MODE = { perm: 0o777 };

/** A file and its writer, in the fields of a request. */
export interface WrittenFile {
  readonly src: string;
  readonly clientName: string;
  readonly fileId: number;
  readonly last: ExtendedBlockProto | undefined;
}

/**
 * A namespace with at least `size` of everything:
 * - `/wide`: a directory with eight times as many entries, and the snapshot `s`.
 * - `/open`: open files, each of its own client.
 * - `/history`: snapshots `s0` and so on, each with another version of the file `changed`. The file `blocks` has many
 *   blocks, and the directory `quiet` never changes. After `s0`, many entries were deleted from `shrunk`, and many were
 *   added to `grown` before its entry `z`.
 * - `/homes`: snapshottable directories that are encryption zones, each of its own user.
 * - users with tokens and S3 keys, revoked users, retained deletions, cache pools and cache directives.
 */
export class LargeNamespace extends MeteredNamenode {
  readonly size: number;
  private pathCount = 0;

  constructor(size: number) {
    super();
    this.size = size;
    this.fill('/wide', 8 * size);
    this.must('allowSnapshot', { snapshotRoot: '/wide' });
    this.must('createSnapshot', { snapshotRoot: '/wide', snapshotName: 's' });
    this.addHistory();
    for (let i = 0; i < size; i++) {
      this.open(`/open/${i}`, 1);
      const src = this.directory(`/homes/${i}`);
      this.must('createEncryptionZone', { src, keyName: 'key' });
      this.must('allowSnapshot', { snapshotRoot: src });
      this.must('setOwner', { src, username: `user${i}` });
      this.must('cancelDelegationToken', { token: NO_TOKEN, rfsOwner: `revoked${i}` });
      this.must('addCachePool', { info: { poolName: `pool${i}` } });
      this.must('addCacheDirective', { info: { pool: 'pool0', path: `/cached/${i}` } });
    }
    for (let i = 0; i < 2 * size; i++) {
      this.must('getDelegationToken', { renewer: '', rfsOwner: `user${i}` });
      this.must('rfsCreateS3Key', { user: `user${i}` });
    }
  }

  /** A path that does not exist, in a directory that does. */
  newPath(): string {
    return `${this.directory('/new')}/${++this.pathCount}`;
  }

  /** Creates a directory, and returns its path. */
  directory(src = this.newPath()): string {
    this.must('mkdirs', { src, masked: MODE, createParent: true });
    return src;
  }

  /** Creates a directory with `count` empty directories, and returns its path. */
  fill(src: string, count: number): string {
    this.directory(src);
    for (let i = 0; i < count; i++) this.directory(`${src}/${i}`);
    return src;
  }

  /** Creates a file and leaves it open. The datanode has all its blocks. */
  open(src = this.newPath(), blockCount = 1): WrittenFile {
    const request = createRequest(src);
    const { clientName } = request;
    const fileId = this.must('create', request).fs?.fileId as number;
    let last: ExtendedBlockProto | undefined;
    for (let i = 0; i < blockCount; i++) {
      last = {
        ...this.must('addBlock', addBlockRequest({ src, clientName, fileId, last })).block.b,
        numBytes: BLOCK_BYTES,
      };
      const entry = {
        block: toBlockRef(last),
        status: 'RECEIVED',
        deleteHint: '',
        fingerprint: undefined,
        verified: false,
      } as const;
      const { blocks, cluster } = this.node;
      blocks.datanodeHandler.incrementalReport(
        this.datanode.uuid,
        this.datanode.storage,
        [entry],
        cluster.clock.monotonicMs(),
      );
    }
    return { src, clientName, fileId, last };
  }

  /** Creates a closed file. */
  write(src = this.newPath(), blockCount = 1): WrittenFile {
    const file = this.open(src, blockCount);
    assert.ok(this.must('complete', file).result);
    return file;
  }

  private addHistory(): void {
    const { size } = this;
    const snapshotRoot = this.directory('/history');
    this.write('/history/blocks', size);
    this.write('/history/changed');
    this.write('/history/quiet/directory/file');
    this.fill('/history/shrunk', 2 * size);
    this.directory('/history/grown/z');
    this.must('allowSnapshot', { snapshotRoot });
    for (let i = 0; i < size; i++) {
      this.must('createSnapshot', { snapshotRoot, snapshotName: `s${i}` });
      this.must('setTimes', { src: '/history/changed', mtime: i, atime: -1 });
      if (i > 0) continue;
      this.fill('/history/grown', 2 * size);
      for (let at = 0; at < 2 * size; at++) this.must('delete', { src: `/history/shrunk/${at}`, recursive: true });
    }
  }
}

const NO_TOKEN = { identifier: new Uint8Array(0), password: new Uint8Array(0), kind: '', service: '' };

/** A request that creates or overwrites a file, for a client that writes no other. */
export function createRequest(src: string): RequestOf<'create'> {
  const layout = { replication: 1, blockSize: BLOCK_BYTES, cryptoProtocolVersion: [] };
  return { src, masked: MODE, clientName: `writer of ${src}`, createFlag: 3, createParent: true, ...layout };
}

/** A request for the next block of a file. */
export function addBlockRequest({ last, ...file }: WrittenFile): RequestOf<'addBlock'> {
  return { ...file, previous: last, excludeNodes: [], favoredNodes: [], flags: [] };
}
