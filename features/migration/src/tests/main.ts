// main.js DIRECTORY FILES GROUPS REPLICA_BYTES writes the namespace of bench/src/scale, and prints the size of the image in bytes.

import { createHash } from 'node:crypto';
import { closeSync, mkdirSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT_INODE_ID } from '@rfs/base/ids';
import {
  blockIdOf,
  EC_POLICY_LAYOUT,
  FILES_PER_TABLE,
  FSIMAGE_PATH,
  generatedEntryName,
  generationStampOf,
  REPLICAS,
  TABLES_PER_DATABASE,
} from '@rfs/bench/scale';
import { blockGroupId } from '@rfs/protocol/erasure-coding';
import { NEWEST_LAYOUT_VERSION } from '@rfs/protocol/layout-versions';
import {
  CachesHeader,
  ImageChildren,
  ImageInode,
  ImageInodeType,
  ImageWriter,
  InodesHeader,
  NamespaceHeader,
  SecretsHeader,
  SnapshotsHeader,
} from '../apache/image/index.js';

const VERSION =
  'namespaceID=1 clusterID=CID-bench cTime=1 storageType=NAME_NODE blockpoolID=BP-1-127.0.0.1-1 layoutVersion=-67';
const TIME_MS = 1_700_000_000_000;
/** BlockTypeProto.STRIPED */
const STRIPED = 1;
const [groups = 0, replicaBytes = 0] = process.argv.slice(4).map(Number);

/** Writes an Apache name directory with the given number of files. Returns the size of the image in bytes. */
function writeNameDirectory(directory: string, files: number): number {
  mkdirSync(join(directory, 'current'), { recursive: true });
  const [file, md5] = [openSync(join(directory, FSIMAGE_PATH), 'w'), createHash('md5')];
  const writer = new ImageWriter(NEWEST_LAYOUT_VERSION, (bytes) => {
    writeSync(file, bytes);
    md5.update(bytes);
  });
  writeSections(writer, files);
  const bytes = writer.finish();
  closeSync(file);
  writeFileSync(join(directory, 'current/VERSION'), `${VERSION.replaceAll(' ', '\n')}\n`);
  writeFileSync(
    join(directory, `${FSIMAGE_PATH}.md5`),
    `${md5.digest('hex')} *${FSIMAGE_PATH.slice('current/'.length)}\n`,
  );
  writeFileSync(join(directory, 'current/seen_txid'), '1\n');
  return bytes;
}

/** The numbers in a group, if `total` numbers are divided into groups of `size`. */
function membersOf(group: number, size: number, total: number): number[] {
  return Array.from({ length: Math.min(size, total - group * size) }, (_, at) => group * size + at);
}

/** The databases have the first ids. The directory of each table is followed by its files, as if one job had written them. */
function writeSections(writer: ImageWriter, files: number): void {
  const tables = Math.ceil(files / FILES_PER_TABLE);
  const databases = membersOf(0, Math.ceil(tables / TABLES_PER_DATABASE), tables);
  const filesOf = (table: number): number[] => membersOf(table, FILES_PER_TABLE, files);
  const databaseId = (database: number): number => ROOT_INODE_ID + 1 + database;
  const tableId = (table: number): number => databaseId(databases.length) + table * (FILES_PER_TABLE + 1);
  const fileId = (file: number): number => tableId(Math.floor(file / FILES_PER_TABLE)) + 1 + (file % FILES_PER_TABLE);
  const permission = writer.packer.permission({ owner: 'bench', group: 'bench', mode: 0o755 });
  const addDirectory = (id: number, name: string): void => {
    const directory = { modificationTime: TIME_MS, nsQuota: -1, dsQuota: -1, permission };
    writer.add(ImageInode, { type: ImageInodeType.DIRECTORY, id, name: Buffer.from(name), directory });
  };
  const addFile = (number: number): void => {
    const isStriped = number < groups;
    const [blockId, units] = isStriped
      ? [blockGroupId(number + 1), EC_POLICY_LAYOUT.dataUnits]
      : [blockIdOf(number), 1];
    const blocks = [{ blockId, genStamp: generationStampOf(number), numBytes: units * replicaBytes }];
    const [modificationTime, accessTime] = [TIME_MS + number, TIME_MS + number];
    const file = {
      ...(isStriped
        ? ({ blockType: STRIPED, erasureCodingPolicyID: EC_POLICY_LAYOUT.policyId } as const)
        : { replication: REPLICAS }),
      modificationTime,
      accessTime,
      preferredBlockSize: 128 << 20,
      permission,
      blocks,
    };
    const name = Buffer.from(generatedEntryName('part', number));
    writer.add(ImageInode, { type: ImageInodeType.FILE, id: fileId(number), name, file });
  };
  const addChildren = (parent: number, children: number[]): void =>
    writer.add(ImageChildren, { parent, children, refChildren: [] });

  const counters = {
    genstampV1: 1000,
    genstampV2: generationStampOf(files),
    lastAllocatedBlockId: blockIdOf(files),
    lastAllocatedStripedBlockId: blockGroupId(groups + 1),
  };
  writer.section('NS_INFO', () => writer.add(NamespaceHeader, { ...counters, transactionId: 1 }));
  writer.section('INODE', () => {
    writer.add(InodesHeader, { lastInodeId: tableId(tables), numInodes: 1 + databases.length + tables + files });
    addDirectory(ROOT_INODE_ID, '');
    for (const database of databases) addDirectory(databaseId(database), generatedEntryName('db', database));
    for (let table = 0; table < tables; table++) {
      addDirectory(tableId(table), generatedEntryName('table', table));
      filesOf(table).forEach(addFile);
    }
  });
  writer.section('INODE_DIR', () => {
    if (files > 0) addChildren(ROOT_INODE_ID, databases.map(databaseId));
    for (const database of databases)
      addChildren(databaseId(database), membersOf(database, TABLES_PER_DATABASE, tables).map(tableId));
    for (let table = 0; table < tables; table++) addChildren(tableId(table), filesOf(table).map(fileId));
  });
  writer.section('SNAPSHOT', () => writer.add(SnapshotsHeader, { snapshottableDir: [] }));
  writer.section('SECRET_MANAGER', () => writer.add(SecretsHeader, {}));
  writer.section('CACHE_MANAGER', () =>
    writer.add(CachesHeader, { nextDirectiveId: 1, numPools: 0, numDirectives: 0 }),
  );
}

process.stdout.write(`${writeNameDirectory(process.argv[2] as string, Number(process.argv[3]))}\n`);
