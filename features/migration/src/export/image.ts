import { assert } from '@rfs/base/assert';
import { FIRST_GENERATION_STAMP, LAST_RESERVED_BLOCK_ID } from '@rfs/base/ids';
import type { TokenSigner } from '@rfs/namenode/clients';
import {
  type Directory,
  InodeKind,
  listEcPolicies,
  pathOf,
  type Snapshot,
  SnapshotRows,
  type StoredNamespace,
} from '@rfs/namenode/namespace';
import { Scratch } from '@rfs/namenode/store';
import { groupId, policyMessage } from '@rfs/protocol/erasure-coding';
import { Layout, supports } from '@rfs/protocol/layouts';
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
import { writeCaches } from './caches.js';
import { type Sources, splitChildren, writeDiffs } from './diffs.js';
import { entriesOf, openFiles, sortedByName, visitTree } from './entries.js';
import { Histories } from './histories.js';
import { Places, snapshotId } from './places.js';
import { Records } from './records.js';
import { writeSecrets } from './secrets.js';

export interface ImageOptions {
  /** The id of the last transaction in the image. */
  readonly txid: number;
  /** The layout version. `findObstacles` names what it cannot hold. */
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
export function writeImage(namespace: StoredNamespace, options: ImageOptions, sink: (bytes: Uint8Array) => void) {
  const scratch = new Scratch(options.scratchDirectory);
  try {
    return writeSections(new ImageWriter(options.layout, sink), namespace, options, scratch);
  } finally {
    scratch.close();
  }
}

function writeSections(
  image: ImageWriter,
  namespace: StoredNamespace,
  { txid, signer }: ImageOptions,
  scratch: Scratch,
) {
  const { tree, state } = namespace;
  const histories = new Histories(tree, scratch);
  const places = new Places(tree, histories, scratch, state.lastInodeId);
  const sources = { tree, histories, places, records: new Records(tree, image) };
  const { fileCount, directoryCount } = tree.root() as Directory;
  const inodeCount = 1 + fileCount + directoryCount + places.deleted.appended;
  const policies = listEcPolicies(namespace).map(({ policy, state }) => ({ ...policyMessage(policy), state }));

  image.section('NS_INFO', () => image.add(NamespaceHeader, headerOf(namespace, txid)));
  if (supports(image.layout, Layout.ERASURE_CODING))
    image.section('ERASURE_CODING', () => image.add(ImagePolicies, { policies }));
  image.section('INODE', () => writeInodes(image, sources, inodeCount));
  image.section('INODE_DIR', () => writeChildren(image, sources));
  image.section('FILES_UNDERCONSTRUCTION', () => {
    for (const file of openFiles(tree)) image.add(ImageOpenFile, { inodeId: file.id, fullPath: pathOf(file) });
  });
  image.section('SNAPSHOT', () => writeSnapshots(image, sources));
  image.section('SNAPSHOT_DIFF', () => writeDiffs(image, sources));
  image.section('INODE_REFERENCE', () => {
    for (const reference of places.references.values()) image.add(ImageReference, reference);
  });
  image.section('SECRET_MANAGER', () => writeSecrets(image, tree.store, signer));
  image.section('CACHE_MANAGER', () => writeCaches(image, tree.store));
  return { sizeBytes: image.finish(), inodeCount };
}

function headerOf({ identity, state }: StoredNamespace, transactionId: number): NamespaceHeader {
  return {
    namespaceId: identity.namespaceId,
    genstampV1: FIRST_GENERATION_STAMP,
    genstampV2: state.lastStamp,
    genstampV1Limit: 0,
    lastAllocatedBlockId: state.lastBlockId,
    transactionId,
    // rfs numbers blocks and block groups with one counter.
    lastAllocatedStripedBlockId: groupId(state.lastBlockId - LAST_RESERVED_BLOCK_ID),
  };
}

function writeInodes(image: ImageWriter, { tree, records, places }: Sources, numInodes: number): void {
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
    const rows = new SnapshotRows(tree.store, snapshots.get(snapshotNumber) as Snapshot);
    image.add(ImageInode, records.inode(rows, tree.decodeDetached(name, row), id));
  }
  assert(count === numInodes, `the tree has ${count} inodes, but its totals say ${numInodes}`);
}

function writeChildren(image: ImageWriter, { tree, places }: Sources): void {
  const add = (parent: number, { ids, references }: ReturnType<typeof splitChildren>): void =>
    image.add(ImageChildren, { parent, children: ids, refChildren: references });
  visitTree(tree, (inode) => {
    if (inode.kind !== InodeKind.DIRECTORY || inode.childCount === 0) return;
    const children = Array.from(entriesOf(tree, inode.id), ({ id, name }) => {
      return { id, name, reference: places.references.appended === 0 ? undefined : places.presentReferences.get([id]) };
    });
    add(inode.id, splitChildren(children));
  });
  for (const { id } of places.deleted.values()) {
    const children = [...places.lastChildren.values([id])];
    if (children.length > 0) add(id, splitChildren(children));
  }
}

function writeSnapshots(image: ImageWriter, { tree, records }: Sources): void {
  const { snapshots, store } = tree;
  const roots = [...snapshots.roots()].filter((id) => tree.byId(id) !== undefined);
  image.add(SnapshotsHeader, {
    snapshotCounter: snapshots.last,
    snapshottableDir: roots,
    numSnapshots: snapshots.count,
  });
  for (const snapshot of roots.flatMap((id) => sortedByName(snapshots.of(id)))) {
    const root = records.inode(new SnapshotRows(store, snapshot), tree.decodeDetached(snapshot.name, snapshot.row));
    image.add(ImageSnapshot, { snapshotId: snapshotId(snapshot), root });
  }
}
