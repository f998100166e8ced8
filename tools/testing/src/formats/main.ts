/** `node tools/testing/dist/formats/main.js` writes the archive of this release (docs/reference/stability.md). */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { killHard, until } from '../cluster/index.js';
import { BACKUP_FILE, keptReleases, MINOR_RELEASE, pack } from './archive.js';
import { KeptCluster } from './cluster.js';
import { observe } from './observe.js';
import { CENTURY, populate, TREES } from './populate.js';

const SETTINGS = {
  'dfs.namenode.accesstime.precision': CENTURY,
  'dfs.namenode.fs-limits.min-block-size': '1024',
  'rfs.delete.retention': CENTURY,
  // Otherwise a machine with a full disk would purge the deleted files.
  'rfs.delete.retention.min-free': '0',
  'rfs.namenode.symlinks.enabled': 'true',
  'rfs.conversion.grace': CENTURY,
};
/** By default a superuser may not read in an encryption zone. */
const KMS_ACLS =
  '<configuration><property><name>hadoop.kms.blacklist.DECRYPT_EEK</name><value>nobody-at-all</value></property></configuration>';
const SHORT_JOURNAL = { 'rfs.journal.segment.bytes': '64k', 'rfs.journal.retained.bytes': '0' };
const NO_FLUSHES = { 'rfs.namenode.store.flush-interval': '1d', 'rfs.journal.compaction.interval': '1d' };

/** Writes the first tree, and has the beginning of the journal deleted, so that a start needs the store. */
async function fillStore(directory: string): Promise<void> {
  const cluster = await KeptCluster.start(directory, { ...SETTINGS, ...SHORT_JOURNAL });
  await populate(cluster, TREES[0]);
  await until('the journal is compacted', async () => {
    await cluster.rfs(`fs -setfattr -n user.filler -v ${'x'.repeat(8000)} /`);
    return JSON.parse(await cluster.rfs('haadmin -status --json')).members[0].firstIndex > 1;
  });
  await cluster.stop();
}

/** Writes the second tree, and kills the daemons before the store has any of it. Returns what the cluster had. */
async function fillJournal(directory: string): Promise<unknown> {
  const cluster = await KeptCluster.start(directory, { ...SETTINGS, ...NO_FLUSHES });
  await populate(cluster, TREES[1]);
  const observed = await observe(cluster);
  for (const pid of cluster.processes.pids.slice(1)) killHard(pid);
  await cluster.stop();
  const store = readFileSync(join(directory, 'namenode1/name/store/data.mdb'));
  assert.deepEqual(
    TREES.map((tree) => store.includes(tree)),
    [true, false],
    'the store must have only the first tree',
  );
  return observed;
}

/** A backup flushes the store, so it is taken of a copy. */
async function addBackup(directory: string, copy: string): Promise<void> {
  cpSync(directory, copy, { recursive: true });
  const cluster = await KeptCluster.start(copy, SETTINGS);
  await cluster.rfs('backup', join(directory, BACKUP_FILE));
  await cluster.stop();
}

function checkReplicas(directory: string): void {
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((path) => join(directory, path));
  const replicas = paths.filter((path) => /blk_-?\d+$/.test(path));
  const isCompressedAndShared = (path: string) => statSync(path).nlink > 1 && readFileSync(path).includes('rfscmp');
  assert.ok(replicas.some(isCompressedAndShared), 'no replica is compressed and shared');
}

assert.ok(!keptReleases().includes(MINOR_RELEASE), `${MINOR_RELEASE} has an archive, which must never change`);
const work = mkdtempSync(join(tmpdir(), 'rfs-formats-'));
const directory = join(work, 'cluster');
mkdirSync(join(directory, 'kms'), { recursive: true, mode: 0o700 });
writeFileSync(join(directory, 'kms/kms-acls.xml'), KMS_ACLS);
await fillStore(directory);
const observed = await fillJournal(directory);
checkReplicas(directory);
await addBackup(directory, join(work, 'copy'));
process.stdout.write(`${pack(directory, { settings: SETTINGS, observed })}\n`);
rmSync(work, { recursive: true });
