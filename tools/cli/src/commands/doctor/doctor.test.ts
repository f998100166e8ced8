import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { loadConfig } from '@rfs/base/config';
import { systemClock, VirtualClock } from '@rfs/base/system';
import type { CommandContext } from '../../contract/command.js';
import type { DoctorFinding } from '../../contract/finding.js';
import { takeGenericOptions } from '../../hadoop/index.js';
import {
  backupFindings,
  bestInformed,
  clockSkewFinding,
  experimentalStoreFindings,
  statusMessageFindings,
  storeMismatchFindings,
  unreachableNamenodeFinding,
} from './cluster/cluster.js';
import { runningReleasesFinding } from './daemons/releases.js';
import { doctorCommand } from './index.js';
import { checkDatanodeHostNames, checkHostNames, type NetworkProbe } from './local/host-names.js';
import { checkMachine, checkOpenFileLimit, DAEMON_DIRECTORY_SETTINGS } from './local/machine.js';
import { checkSettings } from './local/settings.js';
import { ecPolicyFinding } from './storage/erasure-coding.js';
import { replicaTrashFindings } from './storage/replica-trash.js';

const levels = (found: readonly DoctorFinding[]): readonly string[] => found.map(({ level }) => level);

async function run(...args: readonly string[]): Promise<{ readonly code: number; readonly out: string }> {
  let out = '';
  const take = (text: string): void => {
    out += text;
  };
  const terminal = { out: take, err: take, taken: async () => {}, interactive: false, columns: 80 };
  const context: CommandContext = { terminal, environment: {}, features: [], workingDirectory: '/' };
  return { code: await doctorCommand.run(args, context), out };
}

test('names must resolve quickly, to addresses on which other machines reach the daemon', async () => {
  const clock = new VirtualClock();
  const zone = { nn1: ['10.0.0.1'], nn2: ['127.0.1.1'], slow: ['10.0.0.3'], dual: ['10.0.0.4', 'fd00::4'] };
  const network: NetworkProbe = {
    async resolve(host) {
      if (host === 'slow') clock.advance(5000);
      return zone[host as keyof typeof zone] ?? Promise.reject(new Error('ENOTFOUND'));
    },
    connect: async ({ host }) => (host === 'fd00::4' ? 'ECONNREFUSED' : undefined),
  };
  const daemons = ['nn1', 'nn1', 'nn2', 'slow', 'dual', 'nn4', '10.0.0.9', 'localhost'].map((host) => ({
    host,
    port: 8020,
  }));
  const found = await checkHostNames(daemons, network, clock);
  assert.deepEqual(levels(found), ['fine', 'error', 'advice', 'advice', 'error']);
  assert.match(found[1]?.next ?? '', /Remove nn2 from the line with 127.0.1.1/);
  assert.match(found[2]?.text ?? '', /in 5000 ms/);
  assert.match(found[3]?.text ?? '', /does not respond at \[fd00::4\]:8020: ECONNREFUSED/);
});

test('a low limit of open files is named with the way to raise it', () => {
  const limits = (files: string): string =>
    `Max processes  1 1 processes\nMax open files            ${files}   9 files\n`;
  assert.deepEqual(levels(checkOpenFileLimit(limits('1024'))), ['advice']);
  assert.deepEqual(levels(checkOpenFileLimit(limits('1048576'))), ['fine']);
  assert.deepEqual(levels(checkOpenFileLimit(limits('unlimited'))), ['fine']);
  assert.deepEqual(checkOpenFileLimit(''), [], 'other systems have no such file');
});

test('directories that are not on this machine are left out', async () => {
  const properties = { 'dfs.namenode.name.dir': '/none/name', 'dfs.datanode.data.dir': '/none/data' };
  const found = await checkMachine(loadConfig(DAEMON_DIRECTORY_SETTINGS, { properties }), systemClock);
  assert.match(found.at(-1)?.text ?? '', /^No daemon directory is configured on /);
});

test('a name directory that is set for one namenode is checked too', async () => {
  const properties = { 'dfs.nameservices': 'a', 'dfs.ha.namenodes.a': 'x,y', 'dfs.namenode.name.dir.a.y': tmpdir() };
  const found = await checkMachine(loadConfig(DAEMON_DIRECTORY_SETTINGS, { properties }), systemClock);
  assert.ok(found.some(({ text }) => text.startsWith(`The disk of ${tmpdir()} is `)));
});

test("doctor warns of clock skew above one second, and reports a namenode's urgent findings as errors", () => {
  assert.equal(clockSkewFinding('http://nn1:9870', -900, 5).level, 'fine');
  assert.match(clockSkewFinding('http://nn1:9870', -2500, 5).text, /nn1:9870 is 2.5 s behind/);
  assert.equal(clockSkewFinding('http://nn1:9870', -2500, 2000).level, 'fine', 'the answer was too slow to know');
  const sentences = (['ok', 'healing', 'warning', 'danger'] as const).map((level) => ({
    kind: 'member-missing',
    level,
    text: `${level} since {since}`,
    sinceMs: 0,
    advice: { text: 'Run:', commands: ['rfs doctor', 'rfs fsck /'] },
  }));
  const found = statusMessageFindings(sentences);
  assert.deepEqual(levels(found), ['fine', 'fine', 'advice', 'error']);
  assert.match(found[2]?.text ?? '', /^warning since 19(69|70)-/);
  assert.equal(found[2]?.next, 'Run:\n  rfs doctor\n  rfs fsck /', 'each command can be copied as a line');
});

test('it is an error when the namenode does not know whether all data is there', () => {
  const sentences = ['starting', 'blocks-unchecked', 'blocks-stale'].map((kind) => ({
    kind,
    level: 'warning' as const,
    text: '',
    sinceMs: null,
    advice: null,
  }));
  const found = statusMessageFindings(sentences);
  assert.deepEqual(levels(found), ['error', 'error', 'error']);
  assert.match(found[0]?.next ?? '', /rejected a datanode.*token\.fields/);
});

test('doctor reports a namenode that does not use the same store as the others', () => {
  const response = { store: null };
  const store = {
    url: 'tikv://pd/main',
    available: true,
    checkpointLag: 0,
    cacheHitPercent: 0,
    readMs: 0,
    checkpointMs: 0,
  };
  const remote = { name: 'nn1', response: { store } };
  assert.deepEqual(storeMismatchFindings([remote, remote, { name: 'nn3', response: 'timeout' }]), []);
  const [found] = storeMismatchFindings([remote, { name: 'nn2', response }]);
  assert.match(found?.text ?? '', /nn1 uses tikv:\/\/pd\/main, nn2 uses its own directory/);
});

test('a namenode that has moved is not taken for one that must be started', () => {
  const members = [{ name: 'nn1', rpc: 'node5:8020', url: 'http://node5:9870' }];
  assert.match(unreachableNamenodeFinding('http://node5:9870', 'timeout', members).text, /does not respond: timeout/);
  assert.match(unreachableNamenodeFinding('http://node3:9870', 'timeout', undefined).text, /does not respond: timeout/);
  assert.match(unreachableNamenodeFinding('http://node3:9870', 'timeout', []).text, /does not respond: timeout/);
  assert.match(
    unreachableNamenodeFinding('http://node3:9870', 'timeout', members).next ?? '',
    /^The cluster has nn1 at node5:8020\. Correct .* start it/,
  );
});

test('wrong settings are all named, and nothing else is tried', async () => {
  const { code, out } = await run('-D', 'dfs.blocksize=7');
  assert.equal(code, 1);
  assert.match(out, /^ERROR {4}dfs.blocksize, dfs.bytes-per-checksum = "7, 512"/);
  assert.doesNotMatch(out, /namenode .* does not respond/);
});

test('doctor tells a user who has specified no configuration how to specify one', () => {
  const context = { environment: {}, workingDirectory: '/', features: [] } as unknown as CommandContext;
  const nextOf = (...args: readonly string[]): string =>
    checkSettings(takeGenericOptions(args), context).found[0]?.next ?? '';
  assert.match(nextOf(), /HADOOP_CONF_DIR/);
  assert.equal(nextOf('-fs', 'hdfs://nn1'), '');
  assert.match(nextOf('-D', 'rfs.block.access.token.fields=hadoop-2'), /last old Apache datanode/);
});

test('each namenode of a nameservice needs an address, and fs.defaultFS should name a nameservice', async () => {
  const settings = {
    'dfs.nameservices': 'ns',
    'dfs.ha.namenodes.ns': 'nn1,nn2',
    'dfs.namenode.rpc-address.ns.nn1': '127.0.0.1:1',
    'dfs.namenode.http-address.ns.nn1': '127.0.0.1:1',
    'fs.defaultFS': 'hdfs://n',
  };
  const words = Object.entries(settings).flatMap(([key, value]) => ['-D', `${key}=${value}`]);
  const { code, out } = await run(...words, '-fs', 'hdfs://ns');
  assert.equal(code, 1);
  assert.match(out, /ERROR {4}dfs.namenode.rpc-address.ns.nn2 is not set/);
  assert.match(out, /advice {3}fs.defaultFS names n, but dfs.nameservices has only ns/);
  const bad = await run(...words, '-D', 'dfs.namenode.rpc-address.ns.nn2=nn2:99999');
  assert.match(bad.out, /^ERROR {4}dfs.namenode.rpc-address.ns.nn2 = "nn2:99999"/);
});

test('a misspelt setting and a namenode that does not respond are errors', async () => {
  const { code, out } = await run(
    '-D',
    'dfs.replicaton=2',
    '-fs',
    'hdfs://127.0.0.1:1',
    '-D',
    'dfs.namenode.http-address=127.0.0.1:1',
    '--json',
  );
  const found = JSON.parse(out) as readonly DoctorFinding[];
  assert.equal(code, 1);
  assert.deepEqual(found[0], {
    level: 'error',
    text: 'dfs.replicaton is unknown and has no effect.',
    next: 'Did you mean dfs.replication?',
  });
  assert.match(found.at(-1)?.text ?? '', /The namenode at http:.* does not respond/);
});

test('the replica trash is called empty only when all datanodes say so', () => {
  const empty = { datanode: 'a:1', replicas: 0, bytes: 0, restored: 0 };
  const levels = (...answers: Parameters<typeof replicaTrashFindings>[0]) =>
    replicaTrashFindings(answers).map(({ level }) => level);
  assert.deepEqual(levels(empty), ['fine']);
  assert.deepEqual(levels(empty, { datanode: 'b:1', error: 'refused' }), ['advice']);
  assert.match(replicaTrashFindings([empty, { ...empty, replicas: 3 }])[0]?.next ?? '', /-replicaTrash restore/);
});

test('doctor warns of an erasure coding policy that needs more datanodes than exist, unless nobody has requested it', () => {
  const short = { isSupported: false, resultMessage: '9 DataNodes are required' };
  const found = [ecPolicyFinding('RS-6-3-1024k', short, false), ecPolicyFinding('RS-6-3-1024k', short, true)];
  assert.deepEqual(levels(found), ['advice', 'fine']);
  assert.match(found[0]!.next!, /rfs ec -disablePolicy -policy RS-6-3-1024k/);
  assert.match(found[1]!.text, /9 DataNodes are required/);
});

test('doctor reports mixed releases, and attributes no release to an unresponsive member', () => {
  const members = [
    { name: 'nn1', release: '1.0.0' },
    { name: 'nn2', release: undefined },
  ];
  const withDatanode = (release: string) =>
    runningReleasesFinding({ members, datanodes: [{ release, names: ['a:1'] }] });
  assert.equal(runningReleasesFinding({ members: [], datanodes: [] }).level, 'unknown');
  assert.equal(withDatanode('1.0.0').level, 'fine');
  assert.equal(withDatanode('1.1.0').text, 'The releases are mixed. 1.0.0: nn1. 1.1.0: 1 datanode (a:1).');
});

test('only TiKV is called experimental', () => {
  const facts = { available: true, checkpointLag: 0, cacheHitPercent: 100, readMs: 1, checkpointMs: 0 };
  const levelsAt = (url: string) => levels(experimentalStoreFindings({ store: { ...facts, url } }));
  assert.deepEqual([levelsAt('tikv://pd/main'), levelsAt('postgres://db/rfs')], [['advice'], []]);
});

test("doctor does not trust a leaderless follower's report that there is no backup", () => {
  const overview = {
    backups: { directory: '/backups', ageMs: null },
    state: { level: 'ok' as const, text: '', sentences: [], next: null },
  };
  assert.deepEqual(levels(backupFindings({ ...overview, leader: 'nn1' })), ['advice']);
  assert.deepEqual(backupFindings({ ...overview, leader: null }), []);
});

test('the unknown name of a datanode is an error for a client that connects by name', async () => {
  const network: NetworkProbe = {
    resolve: async (host) => (host === 'good' ? ['10.0.0.1'] : Promise.reject(new Error('not found'))),
    connect: async () => undefined,
  };
  const datanodes = [
    { name: '10.0.0.1:9866', hostName: 'good', state: 'live' },
    { name: '10.0.0.2:9866', hostName: 'wrong', state: 'live' },
    { name: '10.0.0.3:9866', hostName: 'removed', state: 'dead' },
    { name: '127.0.0.1:9866', hostName: 'laptop', state: 'live' },
  ] as const;
  for (const connectsByName of [true, false]) {
    const found = await checkDatanodeHostNames(datanodes, connectsByName, network, new VirtualClock());
    assert.deepEqual(
      found.map(({ level, text }) => [level, text.split(' ')[0]]),
      [[connectsByName ? 'error' : 'advice', 'wrong']],
    );
  }
});

test('the cluster is described by a namenode that knows the leader, or else by one that knows the members', () => {
  const emptied = { leader: null, namenodes: [] };
  const survivor = { leader: null, namenodes: ['nn1', 'nn2', 'nn3'] };
  const follower = { ...survivor, leader: 'nn1' };
  assert.equal(bestInformed([emptied, survivor, follower]), follower);
  assert.equal(bestInformed([emptied, survivor]), survivor);
  assert.equal(bestInformed([emptied]), emptied);
});
