// Needs the features: backup migration
// One property for all recovery procedures, after random changes: each byte that was acknowledged before the recovery point is
// readable or its file is listed, and later changes are listed if a surviving namespace shows them.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Random } from '@rfs/base/env';
import type { LossReport } from '@rfs/base/loss-report';
import { seededRandom, systemClock } from '@rfs/base/system';
import { killHard, NamenodeProcess, ProcessCluster, runRfs, until } from '@rfs/testing/cluster';
import type { ClusterDirectory } from '../engine/index.js';
import { directoryAtPath } from './clusters.fixture.js';
import { readWholeFile } from './contents.js';
import { openClusterDirectory } from './drill.js';
import { entriesBelow, putFile, RandomTreeMutator } from './random-tree-mutator.js';

const SEED = Number(process.env.PROPERTY_SEED ?? 1);
const OPTIONS = ['--datanodes', '1', '--no-flight', '--no-restart', '-D', 'dfs.namenode.fs-limits.min-block-size=16'];
const CHANGES = 25;
/** No change touches this file, so no report may list it. */
const UNTOUCHED = '/untouched';

/** The files below a directory, by their paths in it. */
type Files = ReadonlyMap<string, { readonly id: number; readonly bytes: Buffer }>;

/** What was acknowledged at the recovery point, which lies between the two times, and at the disaster. */
interface History {
  readonly earliestMs: number;
  readonly latestMs: number;
  readonly atPoint: Files;
  readonly atDisaster: Files;
}

async function filesOf({ client, root }: ClusterDirectory): Promise<Files> {
  const files = (await entriesBelow(client, root)).filter(({ kind }) => kind === 'file');
  const entries = files.map(
    async ({ path, fileId }) =>
      [path.slice(root.length), { id: fileId, bytes: await readWholeFile(client, path) }] as const,
  );
  return new Map(await Promise.all(entries));
}

/** Changes the directories a and b of the tree before and after `save`. A file of each may be open at the recovery point. */
async function play(tree: ClusterDirectory, random: Random, save: () => Promise<unknown>): Promise<History> {
  const { client } = tree;
  const [a, b] = [directoryAtPath(tree, tree.absolute('a')), directoryAtPath(tree, tree.absolute('b'))];
  for (const each of [a, b]) await client.mkdirs(each.absolute('random'));
  const changers = [a, b].map((each) => new RandomTreeMutator(directoryAtPath(each, each.absolute('random')), random));
  await putFile(client, tree.root + UNTOUCHED, 'untouched');
  for (const changer of changers) await changer.make(CHANGES);
  for (const { root } of [a, b]) await putFile(client, `${root}/leaving/sub/f`, random.bytes(2000));
  const atPoint = await filesOf(tree);
  const earliestMs = systemClock.nowMs();
  await save();
  const latestMs = systemClock.nowMs();
  for (const changer of changers) await changer.make(CHANGES).then(() => changer.closeFile());
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const) {
    // In a federation, the directory leaves its nameservice without the file that it has at the recovery point.
    await client.rename2(from.absolute('leaving/sub'), from.absolute('stayed'));
    await client.rename2(from.absolute('leaving'), to.absolute('arrived'));
    const [file] = (await entriesBelow(client, from.absolute('random'))).filter(({ kind }) => kind === 'file');
    if (file !== undefined) await client.rename2(file.path, to.absolute('moved'));
  }
  return { earliestMs, latestMs, atPoint, atDisaster: await filesOf(tree) };
}

/** @param showsLater a namespace with the later changes has survived */
async function checkReports(
  history: History,
  recovered: ClusterDirectory,
  reports: readonly LossReport[],
  showsLater: boolean,
): Promise<void> {
  const { client, root } = recovered;
  for (const { recoveryPoint } of reports) {
    const pointMs = Date.parse(recoveryPoint ?? '');
    assert.ok(
      pointMs >= Math.floor(history.earliestMs) && pointMs <= history.latestMs,
      `the recovery point is ${recoveryPoint}`,
    );
  }
  const losses = reports
    .flatMap((report) => report.losses)
    .map(({ kind, path }) => ({ kind, path: path.slice(root.length) }));
  const isListed = (path: string) => losses.some((loss) => loss.path === path && loss.kind !== 'reverted');
  const isRenamed = (path: string) =>
    losses.some((loss) => loss.kind === 'reverted' && `${path}/`.startsWith(`${loss.path}/`));
  const present = new Map((await entriesBelow(client, root)).map((each) => [each.path.slice(root.length), each]));
  const has = async (path: string, bytes: Buffer): Promise<boolean> =>
    present.get(path)?.kind === 'file' && !isListed(path) && (await readWholeFile(client, root + path)).equals(bytes);
  const context = `seed ${SEED}: ${JSON.stringify(losses)}`;

  assert.ok(!isListed(UNTOUCHED), context);
  for (const [path, { id, bytes }] of history.atPoint) {
    if (isListed(path) || (await has(path, bytes))) continue;
    // A nameservice that was not restored has the later state of the file.
    const [laterPath, later] = [...history.atDisaster].find(([, file]) => file.id === id) ?? [];
    assert.ok(
      later !== undefined && (await has(laterPath!, later.bytes)),
      `${path} is lost without a word. ${context}`,
    );
  }
  for (const [path, { id, bytes }] of showsLater ? history.atDisaster : []) {
    if (isListed(path) || (await has(path, bytes))) continue;
    const isSameAtPoint = [...history.atPoint.values()].some((file) => file.id === id && file.bytes.equals(bytes));
    assert.ok(isSameAtPoint && isRenamed(path), `the change of ${path} is lost without a word. ${context}`);
  }
}

/** A cluster with the directories /w/a and /w/b. In a federation, ns2 has the second. */
async function site(t: TestContext, ...words: string[]) {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-losses-'));
  const cluster = await ProcessCluster.start('--dir', join(directory, 'up'), ...OPTIONS, ...words);
  let restored: NamenodeProcess | undefined;
  const trees: ClusterDirectory[] = [];
  t.after(async () => {
    for (const { client } of trees) client.close();
    await restored?.end('SIGKILL');
    await cluster.stop();
    rmSync(directory, { recursive: true });
  });
  const rfs = async (command: string): Promise<string> => {
    const { code, out, err } = await runRfs(command.split(' '), { HADOOP_CONF_DIR: cluster.description.conf });
    assert.equal(code, 0, `${command}: ${err}`);
    return out;
  };
  const report = async (command: string): Promise<LossReport> => JSON.parse(await rfs(`${command} --json`));
  const backup = join(directory, 'backup');
  await rfs('fs -mkdir -p /w/a /w/b');
  if (words.includes('--nameservices')) await rfs('federation move /w/b ns2');
  return {
    rfs,
    report,
    backup,
    /** With a new client, because a restore turns the state id back. */
    tree: (): ClusterDirectory => trees[trees.push(openClusterDirectory(cluster.rpc, '/w')) - 1]!,
    /** Kills a namenode, restores the backup over its namespace, and starts it. Returns the report of that restore. */
    async restore(index: number): Promise<LossReport> {
      const { pid, dir, http } = cluster.description.namenodes[index]!;
      const conf = join(dir, 'conf');
      await assert.rejects(
        rfs(`restore ${backup} --conf ${conf} --dry-run`),
        /is locked by .* Stop that process first/,
      );
      await killHard(pid);
      const announced = await report(`restore ${backup} --conf ${conf} --dry-run`);
      assert.deepEqual(await report(`restore ${backup} --conf ${conf} --overwrite`), announced);
      restored = new NamenodeProcess(['--conf', conf]);
      await restored.rpc();
      // Only a full report shows the blocks that were written after the backup.
      await until('the datanode has reported', async () =>
        /in future|federation recover/.test(
          await (await fetch(`http://${http}/jmx?qry=Hadoop:service=NameNode,name=NameNodeInfo`)).text(),
        ),
      );
      return announced;
    },
    /** Kills the namenode and exports it. A new import of that image stands in for Apache's namenode. Returns the report. */
    async exportAndImport(): Promise<LossReport> {
      const { pid, dir } = cluster.description.namenodes[0]!;
      await killHard(pid);
      const conf = join(dir, 'conf');
      const announced = await report(`namenode --conf ${conf} --export --dry-run`);
      assert.deepEqual(await report(`namenode --conf ${conf} --export`), announced);
      const marker = readdirSync(dir, { recursive: true, encoding: 'utf8' }).find(
        (path) => basename(path) === 'exported',
      );
      const names = join(dir, dirname(marker ?? assert.fail('the export has left no marker')));
      for (const name of readdirSync(names)) if (name !== 'current') rmSync(join(names, name), { recursive: true });
      restored = new NamenodeProcess(['--conf', conf, '--adopt']);
      await restored.rpc();
      return announced;
    },
  };
}

test('the loss report of a restore', async (t) => {
  const { rfs, report, backup, tree, restore } = await site(t);
  const history = await play(tree(), seededRandom(SEED), () => rfs(`backup ${backup}`));
  const overwritten = await restore(0);
  const restored = await report('restore --report');
  await rfs('dfsadmin -safemode forceExit');
  await checkReports(history, tree(), [restored], false);
  await checkReports(history, tree(), [restored, overwritten], true);
});

for (const index of [0, 1]) {
  test(`the loss report of federation recover after a restore of only ns${index + 1}`, async (t) => {
    const { rfs, report, backup, tree, restore } = await site(t, '--nameservices', '2');
    const history = await play(tree(), seededRandom(SEED + index), () => rfs(`backup ${backup}`));
    await restore(index);
    // A restored root group learns the address of ns2 from its next announcement.
    await until('ns2 responds', async () => !(await rfs('federation recover')).includes('does not respond'));
    const announced = await report('federation recover');
    assert.deepEqual((await report('federation recover --yes')).losses, announced.losses);
    const isListed = announced.losses.some(({ path }) => path === `/w/${'ab'[index]}/leaving/sub/f`);
    assert.ok(isListed, JSON.stringify(announced));
    const restored = await report(`restore --report ${backup}`);
    await rfs('dfsadmin -safemode forceExit');
    await checkReports(history, tree(), [announced, restored], false);
  });
}

test("the loss reports of the mirror's failover and failback", async (t) => {
  const [main, spare] = await Promise.all([site(t), site(t)]);
  const [source, target] = [main.tree(), spare.tree()];
  await target.client.delete(target.root, true);
  const history = await play(source, seededRandom(SEED), () => main.rfs(`mirror --once ${source.uri} ${target.uri}`));
  const withSource = await main.report(`mirror promote --dry-run ${source.uri} ${target.uri}`);
  const promoted = await main.report(`mirror promote ${target.uri}`);
  await checkReports(history, target, [promoted], false);
  await checkReports(history, target, [withSource], true);

  const announced = await main.report(`mirror failback --dry-run ${target.uri} ${source.uri}`);
  const failedBack = await main.report(`mirror failback ${target.uri} ${source.uri}`);
  assert.deepEqual(failedBack.losses, announced.losses);
  await checkReports(history, source, [failedBack], true);
});

test('the loss report of an export to Apache HDFS', async (t) => {
  const { rfs, tree, exportAndImport } = await site(t);
  const { atDisaster } = await play(tree(), seededRandom(SEED), async () => undefined);
  // An export recovers the last state, whose time is that of this command.
  const earliestMs = systemClock.nowMs();
  await rfs('dfsadmin -safemode enter');
  const history = { earliestMs, latestMs: systemClock.nowMs(), atPoint: atDisaster, atDisaster };
  const exported = await exportAndImport();
  await rfs('dfsadmin -safemode wait');
  await checkReports(history, tree(), [exported], true);
});
