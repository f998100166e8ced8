import assert from 'node:assert/strict';
import { ByteReader, type Codec } from '@rfs/base/bytes';
import * as Image from '../apache/image/index.js';
import { sortedByName } from './entries.js';

/** A child, as a directory has it. */
interface Entry {
  readonly id: number;
  readonly name: string;
}

type DirectoryDiff = Image.ImageDirectoryDiff & { readonly created: readonly string[] };

const PRESENT = Number.POSITIVE_INFINITY;
const text = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString();

/** Reads an image, and answers by the rules of Apache's namenode. Asserts what Apache takes for granted. */
export class LoadedImage {
  readonly inodes = new Map<number, Image.ImageInode>();
  readonly references: Image.ImageReference[];
  readonly unpacker: Image.StringTableUnpacker;
  private readonly bytes: Buffer;
  private readonly sections: readonly Image.ImageSection[];
  private readonly children = new Map<number, Entry[]>();
  /** The newest first. */
  private readonly fileDiffs = new Map<number, Image.ImageFileDiff[]>();
  private readonly directoryDiffs = new Map<number, DirectoryDiff[]>();
  private readonly roots = new Map<number | undefined, Image.ImageInode | undefined>();
  private readonly placed = new Set<string>();

  constructor(bytes: Buffer) {
    this.bytes = bytes;
    const end = new ByteReader(bytes, bytes.length - 4 - bytes.readUInt32BE(bytes.length - 4));
    this.sections = decodeNextMessage(end, Image.ImageSummary).sections;
    const strings = this.section('STRING_TABLE');
    this.unpacker = new Image.StringTableUnpacker(
      decodeNextMessage(strings, Image.StringsHeader),
      decodeRemainingMessages(strings, Image.ImageString),
    );
    const inodes = this.section('INODE');
    const { numInodes } = decodeNextMessage(inodes, Image.InodesHeader);
    for (const inode of decodeRemainingMessages(inodes, Image.ImageInode)) this.inodes.set(inode.id, inode);
    assert.equal(this.inodes.size, numInodes);
    this.references = decodeRemainingMessages(this.section('INODE_REFERENCE'), Image.ImageReference);
    for (const { parent = 0, children, refChildren } of decodeRemainingMessages(
      this.section('INODE_DIR'),
      Image.ImageChildren,
    )) {
      this.children.set(parent, this.entries(children, refChildren));
    }
    const snapshots = this.section('SNAPSHOT');
    decodeNextMessage(snapshots, Image.SnapshotsHeader);
    for (const { snapshotId, root } of decodeRemainingMessages(snapshots, Image.ImageSnapshot))
      this.roots.set(snapshotId, root);
    this.loadDiffs(this.section('SNAPSHOT_DIFF'));
    const referred = new Set(this.references.map(({ referredId }) => referredId));
    assert.equal(
      this.placed.size,
      this.inodes.size - 1 - referred.size + this.references.length,
      'not all have a parent',
    );
    for (const { referredId = 0, lastSnapshotId } of this.references) {
      const diffs = this.fileDiffs.get(referredId) ?? this.directoryDiffs.get(referredId) ?? [];
      const hasDiff = diffs.some(({ snapshotId }) => snapshotId === lastSnapshotId);
      assert.ok(lastSnapshotId === undefined || hasDiff, 'a renamed inode has no diff');
    }
  }

  section(name: Image.SectionName): ByteReader {
    const { offset = 0, length = 0 } = this.sections.find((section) => section.name === name) ?? assert.fail(name);
    return new ByteReader(this.bytes, offset, offset + length);
  }

  /** DirectoryDiff.getChildrenList and INodeDirectory.getSnapshotINode */
  directory(id: number, snapshot = PRESENT) {
    let entries = this.children.get(id) ?? [];
    let directory = this.inodes.get(id)?.directory;
    for (const diff of this.directoryDiffs.get(id) ?? []) {
      if ((diff.snapshotId as number) < snapshot) break;
      const kept = entries.filter(({ name }) => !diff.created.includes(name));
      assert.equal(kept.length, entries.length - diff.created.length, 'a created entry is not there');
      const references = diff.deletedINodeRef.map((at) => this.referenced(at));
      entries = sortedByName([...kept, ...diff.deletedINode.map((each) => this.plain(each)), ...references]);
      assert.equal(entries.length, diff.childrenSize);
      directory = diff.isSnapshotRoot ? this.roots.get(diff.snapshotId)?.directory : (diff.snapshotCopy ?? directory);
    }
    return directory && { ...directory, entries };
  }

  /** INodeFile.getBlocks and INodeFile.computeFileSize */
  file(id: number, snapshot = PRESENT) {
    let file = this.inodes.get(id)?.file ?? assert.fail(`${id} is no file`);
    let { blocks } = file;
    let sizeBytes = blocks.reduce((sum, { numBytes = 0 }) => sum + numBytes, 0);
    for (const diff of this.fileDiffs.get(id) ?? []) {
      if ((diff.snapshotId as number) < snapshot) break;
      file = diff.snapshotCopy ?? file;
      sizeBytes = diff.fileSize ?? 0;
      if (diff.blocks.length > 0) blocks = diff.blocks;
    }
    return { ...file, blocks, sizeBytes, lastDiff: this.fileDiffs.get(id)?.[0]?.snapshotId };
  }

  /** All blocks that Apache would keep. */
  blockIds(): Set<number> {
    const owners = [...[...this.inodes.values()].map(({ file }) => file), ...[...this.fileDiffs.values()].flat()];
    return new Set(owners.flatMap((owner) => owner?.blocks.map(({ blockId }) => blockId) ?? []));
  }

  private loadDiffs(reader: ByteReader): void {
    while (reader.remaining > 0) {
      const { type, inodeId = 0, numOfDiff = 0 } = decodeNextMessage(reader, Image.DiffsHeader);
      if (type === Image.ImageDiffType.FILEDIFF) {
        this.fileDiffs.set(
          inodeId,
          Array.from({ length: numOfDiff }, () => decodeNextMessage(reader, Image.ImageFileDiff)),
        );
        continue;
      }
      const diffs = Array.from({ length: numOfDiff }, () => {
        const diff = decodeNextMessage(reader, Image.ImageDirectoryDiff);
        this.entries(diff.deletedINode, diff.deletedINodeRef);
        const created = Array.from({ length: diff.createdListSize ?? 0 }, () =>
          decodeNextMessage(reader, Image.ImageCreatedName),
        );
        return { ...diff, created: created.map(({ name }) => text(name)) };
      });
      this.directoryDiffs.set(inodeId, diffs);
    }
  }

  private entries(ids: readonly number[], references: readonly number[]): Entry[] {
    for (const key of [...ids.map((id) => `inode ${id}`), ...references.map((at) => `reference ${at}`)]) {
      assert.ok(!this.placed.has(key), `${key} has two parents`);
      this.placed.add(key);
    }
    return [...ids.map((id) => this.plain(id)), ...references.map((at) => this.referenced(at))];
  }

  private plain(id: number): Entry {
    return { id, name: text((this.inodes.get(id) ?? assert.fail(`no inode ${id}`)).name) };
  }

  private referenced(at: number): Entry {
    const { referredId = 0, name } = this.references[at] ?? assert.fail(`no reference ${at}`);
    return name === undefined ? this.plain(referredId) : { id: referredId, name: text(name) };
  }
}

export function decodeNextMessage<T>(reader: ByteReader, codec: Codec<T>): T {
  return codec.decode(reader, reader.delimitedEnd());
}

export function decodeRemainingMessages<T>(reader: ByteReader, codec: Codec<T>): T[] {
  const all: T[] = [];
  while (reader.remaining > 0) all.push(decodeNextMessage(reader, codec));
  return all;
}
