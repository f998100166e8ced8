import { ROOT_INODE_ID } from '@rfs/base/ids';
import { type ImportedInodeState, InodeKind } from '@rfs/namenode/namespace';
import { isStriped, requiredDatanodeCount } from '@rfs/protocol/erasure-coding';
import type { ImageReader } from '../apache/image/index.js';
import { checkCacheLimits, checkedCachePoolName } from './caches.js';
import { FINDING_KINDS, type FindingCollector, type FindingKind } from './findings.js';
import { pathInImage } from './image-paths.js';
import { ImageTree } from './image-tree.js';
import { selectSnapshotsToImport } from './kept-snapshots.js';

/** The totals of an image, including its snapshots. */
export interface ImageTotals {
  files: number;
  directories: number;
  links: number;
  /** A block group counts once. */
  blocks: number;
  replicas: number;
  /** The length of all files. */
  bytes: number;
  nameBytes: number;
  attributeBytes: number;
  openFiles: number;
  stripedFiles: number;
  withAcl: number;
  withXAttrs: number;
  quotas: number;
  encryptionZones: number;
  snapshots: number;
  /** The inodes that were changed after a snapshot. */
  changedInodes: number;
  tokens: number;
  cacheDirectives: number;
}

/** Reads a whole image as the import would, and adds to `findings`. Throws StartRefused if the image is damaged. */
export function scanImageForFindings(image: ImageReader, findings: FindingCollector): ImageTotals {
  // Paths are known only when the whole tree has been read.
  const noted: [FindingKind, position: number][] = [];
  const tree = new ImageTree(image, (finding, position) => noted.push([finding, position]));
  const note = (finding: FindingKind, path?: string): void => findings.add(finding, path);
  const { pools, directives } = image.caches();
  const contents: ImageTotals = {
    ...{ files: 0, directories: 0, links: 0, blocks: 0, replicas: 0, bytes: 0, nameBytes: 0, attributeBytes: 0 },
    ...{ openFiles: 0, stripedFiles: 0, withAcl: 0, withXAttrs: 0, quotas: 0, encryptionZones: 0 },
    snapshots: selectSnapshotsToImport(tree, note).snapshots.length,
    changedInodes: new Set([...tree.placements.keys(), ...tree.versions.keys()]).size,
    tokens: image.secrets().numTokens ?? 0,
    cacheDirectives: directives.length,
  };
  for (let position = 0; position < image.inodes.count; position++) {
    const { name, state } = tree.read(position);
    contents.nameBytes += name.length;
    count(contents, state);
    const isPlaced = tree.parentOf(position) !== undefined || tree.placements.has(state.id);
    if (!isPlaced && state.id !== ROOT_INODE_ID) noted.push([FINDING_KINDS.UNREACHABLE, position]);
  }
  for (const [finding, position] of noted) note(finding, pathInImage(tree, image.inodes.idAt(position)));
  checkCacheLimits(pools.length, directives.length, note);
  for (const pool of pools) checkedCachePoolName(pool, note);
  return contents;
}

function count(contents: ImageTotals, state: ImportedInodeState): void {
  const { acl = [], xattrs = [] } = state;
  if (acl.length > 0) contents.withAcl++;
  if (xattrs.length > 0) contents.withXAttrs++;
  for (const { name } of acl) contents.attributeBytes += 2 + name.length;
  for (const { name, value } of xattrs) contents.attributeBytes += 3 + name.length + value.length;
  if (state.kind === InodeKind.SYMLINK) contents.links++;
  else if (state.kind === InodeKind.DIRECTORY) {
    contents.directories++;
    if (state.zone) contents.encryptionZones++;
    if (state.namespaceQuota !== -1 || state.spaceQuota !== -1 || state.typeQuotas?.length) contents.quotas++;
  } else {
    contents.files++;
    if (state.writer !== null) contents.openFiles++;
    if (isStriped(state.redundancy)) contents.stripedFiles++;
    contents.blocks += state.blocks.length;
    contents.replicas += state.blocks.length * requiredDatanodeCount(state.redundancy);
    for (const { lengthBytes } of state.blocks) contents.bytes += lengthBytes;
  }
}
