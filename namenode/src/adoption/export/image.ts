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
} from '@rfs/apache/image';
import { assert } from '@rfs/base/assert';
import { FIRST_GENERATION_STAMP, LAST_RESERVED_BLOCK_ID } from '@rfs/base/ids';
import { groupId, policyMessage } from '@rfs/protocol/erasure-coding';
import type { TokenSigner } from '../../clients/index.js';
import {
  type Directory,
  InodeKind,
  listEcPolicies,
  pathOf,
  SnapshotRows,
  type StoredNamespace,
} from '../../namespace/index.js';
import { writeCaches } from './caches.js';
import { type Sources, splitChildren, writeDiffs } from './diffs.js';
import { entriesOf, openFiles, sortedByName, visitTree } from './entries.js';
import { Places, snapshotId } from './places.js';
import { Records } from './records.js';
import { writeSecrets } from './secrets.js';
import { Sightings } from './sightings.js';

export interface ImageOptions {
  /** The id of the last transaction in the image. */
  readonly txid: number;
  /** Without it, the image has no delegation tokens and no keys. */
  readonly signer?: TokenSigner;
}

/**
 * Writes a namespace with one nameservice as an image of Apache HDFS 3.4. Memory is needed for the entries of the largest
 * directory, and for what has changed since the snapshots.
 * @param sink must have used the bytes when it returns
 */
export function writeImage(
  namespace: StoredNamespace,
  { txid, signer }: ImageOptions,
  sink: (bytes: Uint8Array) => void,
) {
  const { tree, state } = namespace;
  const image = new ImageWriter(sink);
  const sightings = new Sightings(tree);
  const places = new Places(tree, sightings, state.lastInodeId);
  const sources = { tree, sightings, places, records: new Records(tree, image.packer) };
  const { fileCount, directoryCount } = tree.root() as Directory;
  const inodeCount = 1 + fileCount + directoryCount + places.deleted.size;
  const policies = listEcPolicies(namespace).map(({ policy, state }) => ({ ...policyMessage(policy), state }));

  image.section('NS_INFO', () => image.add(NamespaceHeader, headerOf(namespace, txid)));
  image.section('ERASURE_CODING', () => image.add(ImagePolicies, { policies }));
  image.section('INODE', () => writeInodes(image, sources, inodeCount));
  image.section('INODE_DIR', () => writeChildren(image, sources));
  image.section('FILES_UNDERCONSTRUCTION', () => {
    for (const file of openFiles(tree)) image.add(ImageOpenFile, { inodeId: file.id, fullPath: pathOf(file) });
  });
  image.section('SNAPSHOT', () => writeSnapshots(image, sources));
  image.section('SNAPSHOT_DIFF', () => writeDiffs(image, sources));
  image.section('INODE_REFERENCE', () => {
    for (const reference of places.references) image.add(ImageReference, reference);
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
  let count = places.deleted.size;
  visitTree(tree, (inode) => {
    image.add(ImageInode, records.inode(tree.store, inode));
    count++;
  });
  for (const { id, inode, snapshot } of places.deleted.values()) {
    image.add(ImageInode, records.inode(new SnapshotRows(tree.store, snapshot), inode, id));
  }
  assert(count === numInodes, `the tree has ${count} inodes, but its totals say ${numInodes}`);
}

function writeChildren(image: ImageWriter, { tree, places }: Sources): void {
  const add = (parent: number, { ids, references }: ReturnType<typeof splitChildren>): void =>
    image.add(ImageChildren, { parent, children: ids, refChildren: references });
  visitTree(tree, (inode) => {
    if (inode.kind !== InodeKind.DIRECTORY || inode.childCount === 0) return;
    const children = Array.from(entriesOf(tree, inode.id), ({ id, name }) => {
      return { id, name, reference: places.presentReferences.get(id) };
    });
    add(inode.id, splitChildren(children));
  });
  for (const [parent, children] of places.lastChildren) add(parent, splitChildren(children));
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
