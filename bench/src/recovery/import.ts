import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, statSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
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
} from '@rfs/apache/image';
import { LAST_RESERVED_BLOCK_ID, ROOT_INODE_ID } from '@rfs/base/ids';
import { anonymousMb, classPath, cpuMs, inScratch, PROGRAM } from '../peers/index.js';
import { table } from '../report/index.js';

/**
 * How long does rfs take to check and to import an image, and how long does Apache's namenode take to load it? Each file has one
 * block. All processes may use both cores. The time is that of the whole process, for Apache up to the end of the loading.
 */
const { values } = parseArgs({
  options: { files: { type: 'string', default: '10000000' }, peers: { type: 'string', default: 'apache,rfs' } },
});
const files = Number(values.files);
const PER_DIRECTORY = 200;
const tables = Math.ceil(files / PER_DIRECTORY);
const TIME_MS = 1_700_000_000_000;
/** Apache needs about 300 bytes for a file with a block, and room for its collector. */
const HEAP_MB = 512 + Math.ceil(files / 1500);

await inScratch('import', async (directory) => {
  const name = join(directory, 'name');
  const imageBytes = writeNameDirectory(join(name, 'current'));
  const rows = [['work', 's', 'cpu s', 'memory MB']];
  const rfs = (step: string) =>
    measure(process.execPath, [PROGRAM, 'adopt', step, '--name-dir', name, '--rpc-address', '127.0.0.1:0']);
  rows.push(['rfs adopt --check', ...(await rfs('--check'))], ['rfs adopt --prepare', ...(await rfs('--prepare'))]);
  if (values.peers.includes('apache')) {
    const settings = [
      'fs.defaultFS=hdfs://127.0.0.1:0',
      'dfs.namenode.http-address=127.0.0.1:0',
      `dfs.namenode.name.dir=${name}`,
    ];
    const java = [`-Xms${HEAP_MB}m`, `-Xmx${HEAP_MB}m`, '-XX:+UseParallelGC', '-cp', await classPath(directory)];
    const main = ['org.apache.hadoop.hdfs.server.namenode.NameNode', ...settings.flatMap((setting) => ['-D', setting])];
    writeFileSync(
      join(directory, 'log4j.properties'),
      'log4j.rootLogger=INFO,o\nlog4j.appender.o=org.apache.log4j.ConsoleAppender\nlog4j.appender.o.layout=org.apache.log4j.SimpleLayout\n',
    );
    rows.push(['Apache loads the image', ...(await measure('java', [...java, ...main], 'Finished loading FSImage'))]);
  }
  const storeBytes = statSync(join(name, 'prepared-store/data.mdb')).size;
  const sizes = [imageBytes, storeBytes].map((bytes) => (bytes / 1e6).toFixed(0));
  process.stdout.write(`${files} files; the image has ${sizes[0]} MB, and the store ${sizes[1]} MB\n${table(rows)}`);
});

/** Runs a program to its end, or until it prints `lastLine`. */
async function measure(program: string, args: readonly string[], lastLine?: string): Promise<string[]> {
  const startMs = performance.now();
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let [usedMs, memoryMb, hasFinished] = [0, 0, false];
  const sample = (): void => {
    usedMs = cpuMs(child.pid as number);
    memoryMb = Math.max(memoryMb, anonymousMb(child.pid as number) || 0);
  };
  const sampler = setInterval(sample, 50);
  createInterface({ input: child.stdout }).on('line', (line) => {
    hasFinished ||= lastLine !== undefined && line.includes(lastLine) && child.kill('SIGKILL');
  });
  const [code] = await once(child, 'exit');
  clearInterval(sampler);
  if (code !== 0 && !hasFinished) throw new Error(`${program} has ended with ${code}`);
  return [((performance.now() - startMs) / 1000).toFixed(1), (usedMs / 1000).toFixed(1), memoryMb.toFixed(0)];
}

/** Returns the size of the image. */
function writeNameDirectory(current: string): number {
  const image = 'fsimage_0000000000000000001';
  mkdirSync(current, { recursive: true });
  const [file, md5] = [openSync(join(current, image), 'w'), createHash('md5')];
  const writer = new ImageWriter((bytes) => {
    writeSync(file, bytes);
    md5.update(bytes);
  });
  writeSections(writer);
  const bytes = writer.finish();
  closeSync(file);
  const version =
    'namespaceID=1 clusterID=CID-bench cTime=1 storageType=NAME_NODE blockpoolID=BP-1-127.0.0.1-1 layoutVersion=-67';
  writeFileSync(join(current, 'VERSION'), `${version.replaceAll(' ', '\n')}\n`);
  writeFileSync(join(current, `${image}.md5`), `${md5.digest('hex')} *${image}\n`);
  writeFileSync(join(current, 'seen_txid'), '1\n');
  return bytes;
}

/** The directory of each table is followed by its files, as if one job had written them. */
function writeSections(writer: ImageWriter): void {
  const tableId = (table: number): number => ROOT_INODE_ID + 1 + table * (PER_DIRECTORY + 1);
  const filesOf = (table: number): number[] =>
    Array.from({ length: Math.min(PER_DIRECTORY, files - table * PER_DIRECTORY) }, (_, at) => tableId(table) + 1 + at);
  const everyTable = Array.from({ length: tables }, (_, table) => table);
  const lastInodeId = tableId(tables);
  const permission = writer.packer.permission({ owner: 'bench', group: 'bench', mode: 0o755 });
  const nameOf = (kind: string, id: number): Buffer => Buffer.from(`${kind}-${String(id).padStart(9, '0')}`);
  const addDirectory = (id: number, name: Buffer): void => {
    const directory = { modificationTime: TIME_MS, nsQuota: -1, dsQuota: -1, permission };
    writer.add(ImageInode, { type: ImageInodeType.DIRECTORY, id, name, directory });
  };
  const addFile = (id: number): void => {
    const blocks = [{ blockId: LAST_RESERVED_BLOCK_ID + id, genStamp: id, numBytes: 50_000_000 }];
    const times = { modificationTime: TIME_MS + id, accessTime: TIME_MS + id };
    const file = { replication: 3, ...times, preferredBlockSize: 128 << 20, permission, blocks };
    writer.add(ImageInode, { type: ImageInodeType.FILE, id, name: nameOf('part', id), file });
  };
  const counters = {
    genstampV1: 1000,
    genstampV2: lastInodeId,
    lastAllocatedBlockId: LAST_RESERVED_BLOCK_ID + lastInodeId,
  };
  writer.section('NS_INFO', () => writer.add(NamespaceHeader, { ...counters, transactionId: 1 }));
  writer.section('INODE', () => {
    writer.add(InodesHeader, { lastInodeId, numInodes: 1 + tables + files });
    addDirectory(ROOT_INODE_ID, Buffer.alloc(0));
    for (const table of everyTable) {
      addDirectory(tableId(table), nameOf('table', table));
      for (const id of filesOf(table)) addFile(id);
    }
  });
  writer.section('INODE_DIR', () => {
    writer.add(ImageChildren, { parent: ROOT_INODE_ID, children: everyTable.map(tableId), refChildren: [] });
    for (const table of everyTable)
      writer.add(ImageChildren, { parent: tableId(table), children: filesOf(table), refChildren: [] });
  });
  writer.section('SNAPSHOT', () => writer.add(SnapshotsHeader, { snapshottableDir: [] }));
  writer.section('SECRET_MANAGER', () => writer.add(SecretsHeader, {}));
  writer.section('CACHE_MANAGER', () =>
    writer.add(CachesHeader, { nextDirectiveId: 1, numPools: 0, numDirectives: 0 }),
  );
}
