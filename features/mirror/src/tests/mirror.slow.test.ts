import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { LossReportEntry } from '@rfs/base/loss-report';
import { XAttrProto_XAttrNamespaceProto as Namespace } from '@rfs/protocol/messages';
import { ProcessCluster, runRfs } from '@rfs/testing/cluster';
import { RecoveryGuideRunner } from '@rfs/testing/recovery/guide.fixture';
import { type ClusterDirectory, Mirror, promoteTarget, verifyMirror } from '../engine/index.js';
import {
  directoryAtPath,
  readFileText,
  runRoundAndReportCopied,
  useTestClusters,
  writeTestFiles,
} from './clusters.fixture.js';
import { assertEqualTrees } from './contents.js';
import {
  killAtEveryStep,
  openClusterDirectory,
  runFailoverFailbackDrill,
  runKilledRound,
  runMirrorRound,
  testMirrorOptions,
} from './drill.js';
import { writeAndClose } from './random-tree-mutator.js';

const sites = useTestClusters([], ['dfs.namenode.fs-limits.max-xattr-size=200']);

test('a mirror killed during random changes leaves only snapshots equal to the source, and promotion and failback work', async () => {
  const [source, target] = await sites('/drill');
  const kills = await killAtEveryStep(source, target, 1, 5);
  assert.ok(kills.has('rename2') && kills.size >= 4, [...kills.keys()].join());
  await runFailoverFailbackDrill(source, target, 1);
});

test("with the target's layout, a file gets another block size and is still equal", async () => {
  const [source, target] = await sites('/layout', { f: 'x'.repeat(3000) });
  await runMirrorRound(source, target, { usesTargetLayout: true });
  assert.equal((await target.status('f'))?.blockSizeBytes, target.client.settings.blockSizeBytes);
  assert.equal((await verifyMirror(source, target, testMirrorOptions(), assert.fail)).differenceCount, 0);
});

test('verify names each difference, and a full round repairs them', async () => {
  const [source, target] = await sites('/damaged', { bytes: 'old', lost: '', mode: '' });
  const snapshot = await runMirrorRound(source, target);
  await writeTestFiles(target, { bytes: 'new', more: '' });
  await target.client.delete('/damaged/lost', false);
  await target.client.setPermission('/damaged/mode', 0o600);
  await target.client.snapshots.remove('/damaged', snapshot);
  await target.client.snapshots.create('/damaged', snapshot);
  const found: string[] = [];
  await verifyMirror(source, target, testMirrorOptions(), (path, difference) => found.push(`${path}: ${difference}`));
  assert.deepEqual(found.sort(), [
    'bytes: the content differs',
    'lost: only the source has it',
    'mode: these differ: mode',
    'more: only the target has it',
  ]);
  assert.deepEqual(await runRoundAndReportCopied(source, target, true), { files: 2, bytes: 3 });
  await assertEqualTrees(source, target);
});

test('the S3 metadata of a mirrored object refers to the content version of the copy', async () => {
  const [source, target] = await sites('/bucket', { object: 'bytes' });
  const described = async ({ client }: ClusterDirectory) =>
    Buffer.from(JSON.stringify({ version: (await client.entries.get('/bucket/object'))?.version, etag: 'e' }));
  await source.client.attributes.setXAttr('/bucket/object', {
    namespace: Namespace.USER,
    name: 's3.object',
    value: await described(source),
  });
  await runMirrorRound(source, target);
  const [xattr] = await target.client.attributes.xattrs('/bucket/object');
  assert.deepEqual(Buffer.from(xattr!.value!), await described(target));
  assert.equal((await verifyMirror(source, target, testMirrorOptions(), assert.fail)).differenceCount, 0);
});

test('nothing is deleted for swapped arguments, another source, or a target with other data', async () => {
  const [source, target] = await sites('/wrong', { f: 'original' });
  const [other] = await sites('/other');
  await assert.rejects(runMirrorRound(other, directoryAtPath(source, '/wrong')), /is not empty.*swapped/);
  await assert.rejects(runMirrorRound(target, source), /is not a directory/);
  await runMirrorRound(source, target);
  await assert.rejects(runMirrorRound(target, source), /is itself a copy.*swapped/);
  await assert.rejects(runMirrorRound(target, source, { start: 'overwrite' }), /is itself a copy/);
  await assert.rejects(
    runMirrorRound(other, target),
    /is a copy of .*\/wrong, and .*\/other does not have its snapshot/,
  );
  await assert.rejects(runMirrorRound(other, source, { start: 'failback' }), /is not a promoted copy/);
  await assert.rejects(promoteTarget(source, testMirrorOptions()), /is not the target of a mirror/);
  // A source that is restored from a backup lacks the newest snapshot too.
  await source.client.snapshots.remove('/wrong', (await source.snapshotNames())[0]!);
  await assert.rejects(runMirrorRound(source, target), /restored from a backup/);
  assert.deepEqual([await readFileText(source, 'f'), await readFileText(target, 'f')], ['original', 'original']);
});

test('nested directories are refused, also under another address of the cluster', async (t) => {
  const [source, target] = await sites('/nested/in');
  const alias = openClusterDirectory(source.authority.replace('127.0.0.1', 'localhost'), '/');
  t.after(() => alias.client.close());
  for (const path of ['/nested/in', '/nested/in/copy', '/nested'])
    await assert.rejects(runMirrorRound(source, directoryAtPath(alias, path)), /one contains the other/);
  await assert.rejects(runMirrorRound(source, directoryAtPath(target, '/')), /cannot be a target/);
});

test('a write to the target stops the mirror, also in the middle of a round; an overwrite keeps it in a snapshot', async () => {
  const [source, target] = await sites('/foreign', { f: 'one' });
  await runMirrorRound(source, target);
  await writeTestFiles(target, { mine: 'kept' });
  await assert.rejects(runMirrorRound(source, target), /Another client has written to .*: \.\/mine was created/);
  await runMirrorRound(source, target, { start: 'overwrite' });
  await assertEqualTrees(source, target);
  const [saved, newest] = await target.snapshotNames();
  assert.equal(await readFileText(target.snapshot(saved!), 'mine'), 'kept');

  await writeTestFiles(source, { g: 'two' });
  await runKilledRound(
    source,
    target,
    (method, request) => method === 'rename2' && (request as { dst: string }).dst === '/foreign/g',
  );
  await target.client.setPermission('/foreign/f', 0o600);
  await assert.rejects(runMirrorRound(source, target), /\.\/f was modified/);
  assert.equal(await readFileText(target, 'g'), 'two');
  assert.equal(await promoteTarget(target, testMirrorOptions()), newest);
});

test('a second mirror is kept out, and one that has lost its lock stops', async () => {
  const [source, target] = await sites('/twice', { f: 'one' });
  await Mirror.use(source, target, testMirrorOptions({ holder: 'the first' }), async (first) => {
    await assert.rejects(runMirrorRound(source, target), /is locked by the first/);
    await assert.rejects(promoteTarget(target, testMirrorOptions()), /is locked by the first/);
    for (const path of await target.client.snapshots.openFiles('/system/mirror'))
      await target.client.recoverLease(path);
    await runMirrorRound(source, target, { holder: 'the second' });
    await assert.rejects(first.round(), /the second has taken over/);
  });
});

test('the mirror commands of docs/recover/disaster-recovery.md work', async () => {
  const [source, target] = await sites('/guide', { f: 'one' });
  const guide = new RecoveryGuideRunner('A second site', {
    'hdfs://main/data': source.uri,
    'hdfs://spare/data': target.uri,
  });
  assert.match(await guide.run('rfs mirror --once', {}), /is complete; files copied: 1, bytes: 3/);
  assert.match(await guide.run('rfs mirror verify', {}), /Compared 2 entries .*: all are equal/);
  await writeTestFiles(source, { late: 'unsent' });
  const { recoveryPoint, losses } = JSON.parse(await guide.run('rfs mirror promote --dry-run', {}));
  assert.deepEqual(
    [Date.parse(recoveryPoint) > 0, losses.map(({ path }: LossReportEntry) => path)],
    [true, ['/guide/late']],
  );
  assert.match(await guide.run('rfs mirror promote hdfs', {}), /^Affected paths: unknown\n.*lost but not listed/m);
  await writeTestFiles(target, { f: 'two' });
  for (const command of ['rfs mirror failback --dry-run', 'rfs mirror failback hdfs'])
    assert.match(await guide.run(command, {}), /^ {2}lost +\/guide\/late: created after the recovery point/m);
  await assertEqualTrees(target, source);
  guide.checkAllRan();
  const { code, err } = await runRfs(['mirror', '--overwrite', source.uri, target.uri]);
  assert.deepEqual([code, /requires --once/.test(err)], [2, true]);
});

test('an attribute that the target refuses fails the round before its commit, or is skipped and tried again', async () => {
  const [source, target] = await sites('/refused', { kept: 'old', moved: 'moved' });
  await runMirrorRound(source, target);
  const big = { namespace: Namespace.USER, name: 'big', value: Buffer.alloc(500) };
  await writeTestFiles(source, { 'new/bad/f': 'f', 'new/good': 'good' });
  await source.client.rename2('/refused/moved', '/refused/new/bad/moved');
  await source.client.attributes.setXAttr('/refused/kept', big);
  await assert.rejects(
    runMirrorRound(source, target),
    /^FailureError: \.\/kept cannot be copied: The XAttr is too big.*--skip-failed$/,
  );
  await source.client.attributes.setXAttr('/refused/new/bad', big);
  await runMirrorRound(source, target, { skipsFailed: true });
  assert.deepEqual([await readFileText(target, 'kept'), [...(await target.list('new')).keys()]], ['old', ['good']]);
  for (const path of ['kept', 'new/bad']) await source.client.attributes.removeXAttr(source.absolute(path), big);
  await source.client.rename2('/refused/new', '/refused/newer');
  await runMirrorRound(source, target);
  await assertEqualTrees(source, target);
});

test('a file with a corrupt block is named, and can be skipped', async (t) => {
  const cluster = await ProcessCluster.start('--datanodes', '1');
  const source = openClusterDirectory(cluster.rpc, '/corrupt');
  t.after(() => {
    source.client.close();
    return cluster.stop();
  });
  const [, target] = await sites('/corrupt');
  for (const name of ['good', 'bad']) await writeAndClose(await source.client.create(source.absolute(name)), name);
  const { blocks } = await source.client.blockLocations('/corrupt/bad', 0, 1);
  const { dir } = cluster.description.datanodes[0]!;
  const replica = (await readdir(dir, { recursive: true })).find((path) =>
    path.endsWith(`blk_${blocks[0]!.b.blockId}`),
  );
  await writeFile(join(dir, replica!), 'BAD');
  const words = ['mirror', '-Ddfs.client.retry.window.base=1', '--once', source.uri, target.uri];
  const failed = await runRfs(words);
  assert.match(failed.err, /\.\/bad cannot be copied/);
  const skipped = await runRfs([...words, '--skip-failed']);
  assert.match(skipped.err, /^Skipped: \.\/bad /m);
  assert.deepEqual([failed.code, skipped.code, [...(await target.list('')).keys()]], [1, 1, ['good']]);
});

test('mirroring works between secure clusters with separate CAs, by certificates and tokens; doctor names the target', async (t) => {
  const clusters = await Promise.all([1, 2].map(() => ProcessCluster.start('--secure', '--datanodes', '1')));
  t.after(() => Promise.all(clusters.map((cluster) => cluster.stop())));
  const scratch = await mkdtemp(join(tmpdir(), 'rfs-mirror-'));
  t.after(() => rm(scratch, { recursive: true }));
  const [main, spare] = clusters.map(({ rpc, description: { conf, tls } }, number) => ({
    uri: `hdfs://${rpc}/data`,
    conf,
    tls: tls!.directory,
    token: join(scratch, `${number}.token`),
    shell: { HADOOP_CONF_DIR: conf, RFS_TLS_DIRECTORY: tls!.directory },
  }));
  const rfs = async (environment: Record<string, string>, ...words: string[]): Promise<string> => {
    const { code, out, err } = await runRfs(words, environment);
    assert.equal(code, 0, err);
    return out;
  };
  const both = ['--source-conf', main!.conf, '--target-conf', spare!.conf, main!.uri, spare!.uri];
  await rfs(main!.shell, 'fs', '-put', '-p', main!.conf, '/data');
  const certificates = ['--source-tls', main!.tls, '--target-tls', spare!.tls];
  assert.match(await rfs(spare!.shell, 'mirror', '--once', ...certificates, ...both), /files copied: [1-9]/);
  for (const { shell, token } of [main!, spare!])
    await rfs(shell, 'token', 'create', userInfo().username, '--out', token);
  const tokens = { HADOOP_TOKEN_FILE_LOCATION: `${main!.token},${spare!.token}` };
  await rfs(main!.shell, 'fs', '-put', main!.token, '/data/more');
  assert.match(await rfs(tokens, 'mirror', '--once', ...both), /files copied: 1,/);
  assert.match(await rfs(tokens, 'mirror', 'verify', ...both), /all are equal/);
  assert.match((await runRfs(['doctor'], spare!.shell)).out, /^ok +\/data is a mirror of .* is \d min old\.$/m);
});
