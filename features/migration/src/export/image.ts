import { assert } from '@rfs/base/assert';
import { LAST_RESERVED_BLOCK_ID, LAST_RESERVED_GENERATION_STAMP } from '@rfs/base/ids';
import type { TokenSigner } from '@rfs/namenode/clients';
import {
  type Directory,
  InodeKind,
  listEcPolicies,
  pathOf,
  type ReadOnlyNamespace,
  type Snapshot,
  StoreViewAtSnapshot,
} from '@rfs/namenode/namespace';
import { ScratchDatabase } from '@rfs/namenode/store';
import { blockGroupId, ecPolicyToProto, MAX_BLOCK_GROUP_NUMBER } from '@rfs/protocol/erasure-coding';
import { LayoutFeature, layoutSupports } from '@rfs/protocol/layout-versions';
import {
  ImageChildren,
  ImageInode,
  ImageOpenFile,
  ImagePolicies,
  ImageReference,
  ImageSnapshot,
  ImageWriter,
  InodesHeader,
  NamespaceHeader,
  SnapshotsHeader,
} from '../apache/image/index.js';
import { writeCacheManagerSection } from './caches.js';
import { directoryEntriesOf, findOpenFilesInTree, sortedByName, visitTree } from './entries.js';
import { SnapshotInodeLocations, toApacheSnapshotId } from './inode-locations.js';
import { InodeRecordBuilder } from './inode-records.js';
import { writeSecretManagerSection } from './secrets.js';
import { type InodeSectionInputs, splitInodesAndReferences, writeSnapshotDiffSection } from './snapshot-diffs.js';
import { InodeSnapshotHistories } from './snapshot-histories.js';

export interface ImageWriteOptions {
  /** The id of the last transaction in the image. */
  readonly txid: number;
  /** The layout version. `findRollbackObstacles` names what it cannot hold. */
  readonly layout: number;
  /** A directory for a temporary file, whose size grows with what has changed since the snapshots. */
  readonly scratchDirectory: string;
  /** Without it, the image has no delegation tokens and no keys. */
  readonly signer?: TokenSigner;
}

/**
 * Writes a namespace with one nameservice as an image of Apache HDFS. The heap holds at most the entries of one
 * directory and the history of one inode.
 * @param sink must consume the bytes before it returns
 */
export function writeImage(
  namespace: ReadOnlyNamespace,
  options: ImageWriteOptions,
  sink: (bytes: Uint8Array) => void,
) {
  const scratch = new ScratchDatabase(options.scratchDirectory);
  try {
    return writeSections(new ImageWriter(options.layout, sink), namespace, options, scratch);
  } finally {
    scratch.close();
  }
}

function writeSections(
  image: ImageWriter,
  namespace: ReadOnlyNamespace,
  { txid, signer }: ImageWriteOptions,
  scratch: ScratchDatabase,
) {
  const { tree, state } = namespace;
  const histories = new InodeSnapshotHistories(tree, scratch);
  const places = new SnapshotInodeLocations(tree, histories, scratch, state.lastInodeId);
  const sources = { tree, histories, places, records: new InodeRecordBuilder(tree, image) };
  const { fileCount, directoryCount } = tree.root() as Directory;
  const inodeCount = 1 + fileCount + directoryCount + places.deleted.appended;
  const policies = listEcPolicies(namespace).map(({ policy, state }) => ({ ...ecPolicyToProto(policy), state }));

  image.section('NS_INFO', () => image.add(NamespaceHeader, headerOf(namespace, txid)));
  if (layoutSupports(image.layout, LayoutFeature.ERASURE_CODING))
    image.section('ERASURE_CODING', () => image.add(ImagePolicies, { policies }));
  image.section('INODE', () => writeInodes(image, sources, inodeCount));
  image.section('INODE_DIR', () => writeChildren(image, sources));
  image.section('FILES_UNDERCONSTRUCTION', () => {
    for (const file of findOpenFilesInTree(tree))
      image.add(ImageOpenFile, { inodeId: file.id, fullPath: pathOf(file) });
  });
  image.section('SNAPSHOT', () => writeSnapshots(image, sources));
  image.section('SNAPSHOT_DIFF', () => writeSnapshotDiffSection(image, sources));
  image.section('INODE_REFERENCE', () => {
    for (const reference of places.references.values()) image.add(ImageReference, reference);
  });
  image.section('SECRET_MANAGER', () => writeSecretManagerSection(image, tree.store, signer));
  image.section('CACHE_MANAGER', () => writeCacheManagerSection(image, tree.store));
  return { sizeBytes: image.finish(), inodeCount };
}

function headerOf({ identity, state }: ReadOnlyNamespace, transactionId: number): NamespaceHeader {
  return {
    namespaceId: identity.namespaceId,
    genstampV1: LAST_RESERVED_GENERATION_STAMP,
    genstampV2: state.lastStamp,
    genstampV1Limit: 0,
    lastAllocatedBlockId: state.lastBlockId,
    transactionId,
    // rfs numbers blocks and block groups with one counter.
    lastAllocatedStripedBlockId: blockGroupId(
      Math.min(state.lastBlockId - LAST_RESERVED_BLOCK_ID, MAX_BLOCK_GROUP_NUMBER),
    ),
  };
}

function writeInodes(image: ImageWriter, { tree, records, places }: InodeSectionInputs, numInodes: number): void {
  image.add(InodesHeader, { lastInodeId: places.lastInodeId, numInodes });
  let count = places.deleted.appended;
  visitTree(tree, (inode) => {
    image.add(ImageInode, records.inode(tree.store, inode));
    count++;
  });
  const snapshots = new Map(
    [...tree.snapshots.roots()].flatMap((id) => tree.snapshots.of(id)).map((each) => [each.number, each]),
  );
  for (const { id, name, row, snapshotNumber } of places.deleted.values()) {
    const rows = new StoreViewAtSnapshot(tree.store, snapshots.get(snapshotNumber) as Snapshot);
    image.add(ImageInode, records.inode(rows, tree.decodeDetached(name, row), id));
  }
  assert(count === numInodes, `the tree has ${count} inodes, but its totals say ${numInodes}`);
}

function writeChildren(image: ImageWriter, { tree, places }: InodeSectionInputs): void {
  const add = (parent: number, { ids, references }: ReturnType<typeof splitInodesAndReferences>): void =>
    image.add(ImageChildren, { parent, children: ids, refChildren: references });
  visitTree(tree, (inode) => {
    if (inode.kind !== InodeKind.DIRECTORY || inode.childCount === 0) return;
    const children = Array.from(directoryEntriesOf(tree, inode.id), ({ id, name }) => {
      return { id, name, reference: places.references.appended === 0 ? undefined : places.presentReferences.get([id]) };
    });
    add(inode.id, splitInodesAndReferences(children));
  });
  for (const { id } of places.deleted.values()) {
    const children = [...places.lastChildren.values([id])];
    if (children.length > 0) add(id, splitInodesAndReferences(children));
  }
}

function writeSnapshots(image: ImageWriter, { tree, records }: InodeSectionInputs): void {
  const { snapshots, store } = tree;
  const roots = [...snapshots.roots()].filter((id) => tree.byId(id) !== undefined);
  image.add(SnapshotsHeader, {
    snapshotCounter: snapshots.last,
    snapshottableDir: roots,
    numSnapshots: snapshots.count,
  });
  for (const snapshot of roots.flatMap((id) => sortedByName(snapshots.of(id)))) {
    const root = records.inode(
      new StoreViewAtSnapshot(store, snapshot),
      tree.decodeDetached(snapshot.name, snapshot.row),
    );
    image.add(ImageSnapshot, { snapshotId: toApacheSnapshotId(snapshot), root });
  }
}
