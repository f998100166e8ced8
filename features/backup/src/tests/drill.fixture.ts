import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import type { DfsClient } from '@rfs/client/dfs';
import { findClientConfig, openClient } from '@rfs/client/environment';
import { ProcessCluster, runRfs, until } from '@rfs/testing/cluster';
import { RecoveryGuideRunner } from '@rfs/testing/recovery/guide.fixture';

const COMMON = ['--nameservices', '2', '--datanodes', '1', '--no-flight', '--no-restart'];
/** The first is in the root group, the second in ns2. */
const DIRECTORIES = ['/a', '/b'] as const;
const WRITERS = 3;

/**
 * Two nameservices under load, a backup, the loss of all name directories, and a restore at other addresses, all with the
 * commands of the guide.
 * @param before options of `rfs up` for the cluster that is lost
 * @param after those for the one that replaces it
 */
export async function runRestoreDrill(
  t: TestContext,
  before: readonly string[],
  after: readonly string[],
): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'rfs-drill-'));
  const clusters: ProcessCluster[] = [];
  const up = async (name: string, words: readonly string[]): Promise<ProcessCluster> => {
    clusters.push(await ProcessCluster.start('--dir', join(root, name), ...COMMON, ...words));
    return clusters.at(-1)!;
  };
  t.after(async () => {
    for (const cluster of clusters) await cluster.stop();
    rmSync(root, { recursive: true });
  });
  const files = { 'namespace.backup': join(root, 'namespace.backup'), 'files.csv': join(root, 'files.csv') };

  const lost = await up('lost', before);
  const kept = await backUpUnderLoad(lost, files);
  // This only writes the settings of the new machines. Their ports differ, because the old ones are still in use.
  const { namenodes } = (await up('new', after)).description;
  for (const cluster of clusters) await cluster.stop();
  for (const { dir } of [...lost.description.namenodes, ...namenodes]) rmSync(join(dir, 'name'), { recursive: true });
  rmSync(join(root, 'new/datanode1/data'), { recursive: true });
  renameSync(join(root, 'lost/datanode1/data'), join(root, 'new/datanode1/data'));

  const guide = new RecoveryGuideRunner('Restore', { ...files, '/logs/app.log': '/a/log' });
  for (const name of ['ns1', 'ns2']) {
    const { id, dir } = namenodes.findLast(({ nameservice }) => nameservice === name)!;
    const dryRun = await guide.run('rfs restore --dry-run', { HADOOP_CONF_DIR: join(dir, 'conf') });
    assert.match(dryRun, /^Recovery point: 2.*\nAffected paths: unknown\nThis namenode has no namespace/);
    const out = await guide.run('rfs restore namespace', { HADOOP_CONF_DIR: join(dir, 'conf') });
    assert.match(out, new RegExp(`^(${id}|[\\d.:]+) is now the only member of ${name}`, 'm'));
    // This file keeps a namenode from starting without authentication.
    assert.equal(existsSync(join(dir, 'name', 'closed')), before.includes('--secure'));
  }
  const restored = await up('new', after);
  const environment = environmentOf(restored);
  const report = await guide.run('rfs restore --report', environment);
  assert.deepEqual(
    report.match(/^ {2}\w+ +\/[ab]\/[a-z]+/gm)?.map((line) => line.trim().replace(/ +/, ' ')),
    ['replaced /a/log', 'lost /b/deleted', 'replaced /b/open', 'replaced /b/rewritten'],
  );
  assert.match(report, /\/a\/log: .*\(original 1200 bytes, recovered 1204 bytes\)$/m);
  assert.match(report, /newer than the restored state: [1-9]/);
  await withClient(restored, (client) => assert.rejects(client.mkdirs('/b/early'), /safe mode/));
  await guide.run('rfs restore --adopt', environment, 1);
  await guide.run('rfs dfsadmin -safemode', environment);
  // Too early, which must do no harm. It fails, because it leaves the files with newer replicas alone.
  await guide.run('rfs fsck', environment, 255);
  await guide.run('rfs restore --adopt', environment);
  await withClient(restored, async (client) => {
    assert.deepEqual(await contentsOf(client, 'log'), [`${contentFor('log')}more`]);
    assert.deepEqual(await contentsOf(client, 'open'), [`${contentFor('open')}more`]);
    assert.deepEqual(await contentsOf(client, 'rewritten'), ['rewmore']);
  });
  await guide.run('rfs fs -truncate', environment);
  await guide.run('rfs fsck', environment);
  await guide.run('rfs dfsadmin -purgeDeleted', environment);
  guide.checkAllRan();
  await withClient(restored, async (client) => {
    for (const name of [...kept, 'log']) assert.deepEqual(await contentsOf(client, name), [contentFor(name)], name);
    assert.deepEqual(await contentsOf(client, 'deleted'), []);
    await write(client, '/a', 'afterwards');
    // The lost namenodes may have given out all ids that follow those of the backup.
    assert.ok((await client.getFileInfo('/a/afterwards'))!.fileId > 2 ** 31);
    assert.ok((await client.blockLocations('/a/afterwards', 0, 1)).blocks[0]!.b.blockId > 2 ** 31);
    assert.ok(await client.rename('/a/afterwards', '/b/afterwards'));
    assert.deepEqual(await contentsOf(client, 'afterwards'), [contentFor('afterwards')]);
  });
}

/** Returns the names of the files that were closed before the backup, and were not deleted since. */
async function backUpUnderLoad(cluster: ProcessCluster, files: Readonly<Record<string, string>>): Promise<string[]> {
  const environment = environmentOf(cluster);
  const guide = new RecoveryGuideRunner('Back up', files);
  const kept = await withClient(cluster, async (client) => {
    for (const directory of DIRECTORIES) await client.mkdirs(directory);
    assert.equal((await runRfs(['federation', 'move', '/b', 'ns2'], environment)).code, 0);
    await write(client, '/a', 'log');
    for (const name of ['deleted', 'open', 'rewritten']) await write(client, '/b', name);
    const closed: string[] = [];
    let isStopped = false;
    const writers = Array.from({ length: WRITERS }, async (_, writer) => {
      for (let number = 0; !isStopped; number++) {
        const name = `${writer}-${number}`;
        await write(client, '/a', name);
        closed.push(name);
        // Files that the backup must have keep changing their nameservice.
        const first = `${writer}-0`;
        const [from, to] = number % 2 === 0 ? DIRECTORIES : DIRECTORIES.toReversed();
        assert.ok(await client.rename(`${from}/${first}`, `${to}/${first}`));
        if (number % 2 === 1) assert.ok(await client.rename(`/a/${name}`, `/b/${name}`));
      }
    });
    await until('some files are closed', () => closed.length >= 5 * WRITERS);
    const closedBefore = [...closed];
    await guide.run('rfs backup namespace', environment).finally(() => {
      isStopped = true;
    });
    await Promise.all(writers);
    await write(client, '/b', 'newer');
    await changeLastBlocks(client);
    const { blockId } = (await client.blockLocations('/b/deleted', 0, 1)).blocks[0]!.b;
    await client.delete('/b/deleted', false);
    const data = join(cluster.description.datanodes[0]!.dir, 'data');
    await until('its replica is gone', () => !readdirSync(data, { recursive: true }).join().includes(`blk_${blockId}`));
    return closedBefore;
  });

  const backup = files['namespace.backup']!;
  assert.equal(statSync(backup).mode & 0o777, 0o600);
  const secret = readFileSync(join(cluster.description.conf, '../cluster-secret'), 'utf8').trim();
  assert.ok(!readFileSync(backup).includes(secret));
  const count = / (\d+) files in/.exec(await guide.run('rfs backup --verify', {}))?.[1];
  assert.match(await guide.run('rfs meta query', {}), new RegExp(`\\b${count}\\b`));
  await guide.run('rfs meta export', {});
  const table = readFileSync(files['files.csv']!, 'utf8');
  for (const name of kept) assert.equal(table.match(new RegExp(`^/[ab]/${name},`, 'gm'))?.length, 1, name);
  guide.checkAllRan();
  return kept;
}

/** The writer of /b/open still has it open when the namenodes are lost. */
async function changeLastBlocks(client: DfsClient): Promise<void> {
  await client.truncate('/b/rewritten', 3);
  await until('it is truncated', () => client.isFileClosed('/b/rewritten'));
  for (const path of ['/a/log', '/b/rewritten', '/b/open']) {
    const out = await client.append(path);
    await out.write(Buffer.from('more'));
    await out.hsync();
    await (path === '/b/open' ? out.abort() : out.close());
  }
}

function environmentOf({ description: { conf, tls } }: ProcessCluster): Record<string, string> {
  return { HADOOP_CONF_DIR: conf, ...(tls && { RFS_TLS_DIRECTORY: tls.directory }) };
}

async function withClient<T>(cluster: ProcessCluster, work: (client: DfsClient) => Promise<T>): Promise<T> {
  const client = openClient(findClientConfig({ environment: environmentOf(cluster) }));
  return work(client).finally(() => client.close());
}

function contentFor(name: string): string {
  return `${name} `.repeat(300);
}

async function write(client: DfsClient, directory: string, name: string): Promise<void> {
  const out = await client.create(`${directory}/${name}`);
  await out.write(Buffer.from(contentFor(name)));
  await out.close();
}

/** One for each directory that has a file of this name. */
async function contentsOf(client: DfsClient, name: string): Promise<string[]> {
  const contents: string[] = [];
  for (const path of DIRECTORIES.map((directory) => `${directory}/${name}`)) {
    if (await client.getFileInfo(path)) contents.push(await text((await client.open(path)).stream()));
  }
  return contents;
}
