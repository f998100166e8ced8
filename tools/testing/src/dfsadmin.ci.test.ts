// Needs the features: migration
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { ProcessCluster, runRfsInProcess, until } from './cluster/index.js';

describe('rfs dfsadmin on a cluster', () => {
  let cluster: ProcessCluster;
  before(async () => {
    cluster = await ProcessCluster.start(
      '--datanodes',
      '2',
      '--no-restart',
      '-D',
      'hadoop.security.authorization=true',
      '-D',
      'dfs.namenode.snapshot.trashroot.enabled=true',
    );
  });
  after(async () => {
    await cluster.stop();
  });

  const rfs = (...words: readonly string[]) => runRfsInProcess(words, { HADOOP_CONF_DIR: cluster.description.conf });
  const admin = (...words: readonly string[]) => rfs('dfsadmin', ...words);
  const outputOf = async (...words: readonly string[]): Promise<string> => {
    const { code, out, err } = await admin(...words);
    assert.equal(err, '', words.join(' '));
    assert.equal(code, 0, words.join(' '));
    return out;
  };
  const ipc = (index: number): string => cluster.description.datanodes[index]!.ipc;

  test('-printTopology shows the datanodes in their rack', async () => {
    assert.match(
      await outputOf('-printTopology'),
      /^Rack: \/default-rack\n( {3}[\d.]+:\d+ \(\S+\) In Service\n){2}\n$/,
    );
    const { racks } = JSON.parse(await outputOf('--json', '-printTopology')) as { racks: { nodes: object[] }[] };
    assert.equal(racks[0]?.nodes.length, 2);
  });

  test('-fetchImage saves an image of Apache with the newest change', async () => {
    await rfs('fs', '-mkdir', '/in-the-image');
    const { path } = JSON.parse(await outputOf('--json', '-fetchImage', cluster.description.conf)) as { path: string };
    assert.match(path, /\/fsimage_\d{19}$/);
    assert.match(readFileSync(path, 'latin1'), /^HDFSIMG1.*in-the-image/s);
  });

  test('-report shows only the lists that were asked for', async () => {
    assert.match(await outputOf('-report', '-dead'), /-\nDead datanodes \(0\):\n\n$/);
    assert.match(await outputOf('-report', '-live'), /\nLive datanodes \(2\):\n\nName: /);
  });

  test('a datanode shows its details, and sends a block report on request', async () => {
    assert.match(
      await outputOf('-getDatanodeInfo', ipc(0)),
      /^Uptime: \d+, Software version: \S+, Config version: core-\S+\n$/,
    );
    assert.match(
      await outputOf('-getVolumeReport', ipc(0)),
      /^Active Volumes : 1\n\nDirectory: .+\nStorageType: DISK\n/,
    );
    assert.equal(await outputOf('-triggerBlockReport', ipc(0)), `Triggering a full block report on ${ipc(0)}.\n`);
    assert.equal(
      await outputOf('-triggerBlockReport', '-incremental', ipc(0), '-namenode', cluster.rpc),
      `Triggering an incremental block report on ${ipc(0)} to namenode ${cluster.rpc}.\n`,
    );
    assert.equal(await outputOf('-evictWriters', ipc(0)), `Requested writer eviction to datanode ${ipc(0)}\n`);
  });

  test('every datanode gets the balancer bandwidth with a heartbeat', async () => {
    assert.equal(await outputOf('-setBalancerBandwidth', '20m'), 'Balancer bandwidth is set to 20971520\n');
    for (const index of [0, 1]) {
      const wanted = 'Balancer bandwidth is 20971520 bytes per second.\n';
      await until(
        `datanode ${index} has it`,
        async () => (await outputOf('-getBalancerBandwidth', ipc(index))) === wanted,
      );
    }
  });

  test("quotas may be as large as Java's longs, and the largest one changes nothing", async () => {
    const shown = async (path: string) => (await rfs('fs', '-count', '-q', path)).out.trim().split(/ +/).slice(0, 4);
    await rfs('fs', '-mkdir', '/large');
    for (const quota of ['4611686018427387904', '8070450532247928832', '9223372036854775806']) {
      assert.equal(await outputOf('-setQuota', quota, '/large'), '');
      assert.equal(await outputOf('-setSpaceQuota', quota, '/large'), '');
      assert.deepEqual(await shown('/large'), [quota, String(BigInt(quota) - 1n), quota, quota]);
    }
    assert.equal(await outputOf('-setQuota', '10', '/large'), '');
    assert.equal(await outputOf('-setQuota', '9223372036854775807', '/large'), '');
    assert.deepEqual((await shown('/large')).slice(0, 2), ['10', '9']);
    assert.equal((await shown('/'))[0], '9223372036854775807');
    await rfs('fs', '-rm', '-r', '/large');
  });

  test('quotas are set on the directories that exist, and are enforced', async () => {
    assert.equal((await rfs('fs', '-mkdir', '-p', '/q1', '/q2')).code, 0);
    const some = await admin('-setQuota', '1', '/q1', '/none', '/q2');
    assert.equal(some.err, 'setQuota: Directory does not exist: /none\n');
    assert.equal(some.code, 255);
    for (const directory of ['/q1', '/q2']) {
      assert.match(
        (await rfs('fs', '-touchz', `${directory}/file`)).err,
        /The NameSpace quota .* is exceeded: quota=1/,
      );
    }
    assert.equal(await outputOf('-clrQuota', '/q*'), '');
    assert.equal(await outputOf('-setSpaceQuota', '1g', '/q1'), '');
    assert.match((await rfs('fs', '-count', '-q', '/q1')).out, /none +inf +1073741824 +1073741824/);
    assert.equal(await outputOf('-clrSpaceQuota', '/q1'), '');
    assert.match((await rfs('fs', '-count', '-q', '/q1')).out, /none +inf +none +inf/);
  });

  test('files deleted in a snapshottable directory go to its own trash', async () => {
    const fs = (...words: readonly string[]) => rfs('fs', '-D', 'fs.trash.interval=10', ...words);
    assert.equal((await fs('-mkdir', '-p', '/snap/d')).code, 0);
    assert.equal((await fs('-touchz', '/snap/d/f')).code, 0);
    await outputOf('-allowSnapshot', '/snap');
    assert.match((await fs('-ls', '-d', '/snap/.Trash')).out, /^drwxrwxrwt /);
    assert.equal((await fs('-rm', '/snap/d/f')).code, 0);
    const user = userInfo().username;
    const trash = `/snap/.Trash/${user}`;
    assert.equal((await fs('-ls', '-C', `${trash}/Current/snap/d`)).out, `${trash}/Current/snap/d/f\n`);

    const web = async (path: string, op: string) =>
      (await fetch(`${cluster.description.webhdfs}/webhdfs/v1${path}?user.name=${user}&op=${op}`)).json();
    assert.deepEqual(await web('/snap/d', 'GETTRASHROOT'), { Path: trash });
    assert.deepEqual(await web('/snapped', 'GETTRASHROOT'), { Path: `/user/${user}/.Trash` });
    for (const everybody of [true, false]) {
      const { Paths: paths } = (await web('/', `GETTRASHROOTS&allusers=${everybody}`)) as { Paths: { path: string }[] };
      assert.deepEqual(
        paths.map(({ path }) => path),
        [trash],
      );
    }

    const full = await admin('-disallowSnapshot', '/snap');
    assert.match(full.err, /Found non-empty trash root at \/snap\/\.Trash\. Rename or delete it, then try again\./);
    assert.equal((await fs('-rm', '-r', '-skipTrash', trash)).code, 0);
    await outputOf('-disallowSnapshot', '/snap');
    assert.equal((await fs('-ls', '-C', '/snap')).out, '/snap/d\n');
  });

  test('open files are listed under a path', async () => {
    const empty = 'Client Host         \tClient Name         \tOpen File Path\n';
    assert.equal(await outputOf('-listOpenFiles'), empty);
    assert.equal(await outputOf('-listOpenFiles', '-path', '/q1'), empty);
    assert.deepEqual(JSON.parse(await outputOf('-listOpenFiles', '--json')), { files: [] });
  });

  test('-metasave writes a file next to the namenode log', async () => {
    const put = await rfs('fs', '-D', 'dfs.replication=3', '-put', process.argv[1] as string, '/few');
    assert.equal(put.code, 0, put.err);
    assert.equal(
      await outputOf('-metasave', 'meta.txt'),
      `Created metasave file meta.txt in the log directory of namenode hdfs://${cluster.rpc}\n`,
    );
    const dir = cluster.description.namenodes[0]?.dir as string;
    const [found] = readdirSync(dir, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('meta.txt'));
    const text = readFileSync(join(dir, found as string), 'utf8');
    assert.match(text, /^\d+ files and directories, 1 blocks = \d+ total filesystem objects\nLive Datanodes: 2\n/);
    assert.match(text, /\nMetasave: Blocks waiting for reconstruction: 1\n\/few: blk_\d+_\d+ \(replicas: live: 2 /);
    assert.match(text, /\nMetasave: Number of datanodes: 2\n(127\.0\.0\.1:\d+ IN .*\n){2}$/);
    for (const name of ['../meta.txt', '/tmp/meta.txt', '..']) {
      const { code, err } = await admin('-metasave', name);
      assert.equal(code, 255);
      assert.equal(err, `metasave: '${name}' is not the name of a file in the directory of the log\n`);
    }
  });

  test('-saveNamespace needs safe mode, the refresh commands succeed, and -rollEdits and -finalizeUpgrade are refused', async () => {
    const early = await admin('-saveNamespace');
    assert.equal(early.err, 'saveNamespace: Safe mode should be turned ON in order to create namespace image.\n');
    assert.equal(early.code, 255);
    await outputOf('-safemode', 'enter');
    assert.equal(await outputOf('-saveNamespace'), 'Save namespace successful\n');
    await outputOf('-safemode', 'leave');
    assert.equal(await outputOf('-refreshNodes'), 'Refresh nodes successful\n');
    for (const idle of ['-rollEdits', '-finalizeUpgrade']) {
      const { code, out, err } = await admin(idle);
      assert.deepEqual([code, out], [255, '']);
      assert.match(err, /cannot be rolled|is finalized automatically/);
    }
    assert.equal(await outputOf('-upgrade', 'query'), 'Upgrade finalized\n');
    assert.equal(await outputOf('-refreshUserToGroupsMappings'), 'Refresh user to groups mapping successful\n');
    assert.equal(await outputOf('-refreshServiceAcl'), 'Refresh service acl successful\n');
    assert.equal(await outputOf('-refreshCallQueue'), 'Refresh call queue successful\n');
    assert.equal(await outputOf('-restoreFailedStorage', 'check'), 'restoreFailedStorage is set to false\n');
    assert.match(
      await outputOf('-rollingUpgrade'),
      /^QUERY rolling upgrade \.\.\.\nThere is no rolling upgrade in progress/,
    );
  });

  test('dfsadmin commands that do not apply to rfs are refused with the reason', async () => {
    for (const [words, reason] of [
      [
        ['-refresh', cluster.rpc, 'x'],
        "refresh: Identifier 'x' does not exist in RefreshRegistry. Valid options are: \n",
      ],
      [['-rollingUpgrade', 'prepare'], /^rollingUpgrade: No preparation is needed: install the newer version on one/],
      [['-restoreFailedStorage', 'x'], 'restoreFailedStorage valid args are true|false|check\n'],
    ] as const) {
      const { code, err } = await admin(...words);
      assert.equal(code, 255, words.join(' '));
      if (typeof reason === 'string') assert.equal(err, reason);
      else assert.match(err, reason);
    }
  });

  test('-reconfig lists what can change, starts a reconfiguration and shows its status', async () => {
    const properties = (type: string, address: string) => outputOf('-reconfig', type, address, 'properties');
    assert.match(await properties('datanode', ipc(0)), /properties:\n(\S+\n)*dfs.datanode.data.dir\n/);
    assert.equal(
      await outputOf('-reconfig', 'datanode', ipc(0), 'start'),
      `Started reconfiguration task on node [${ipc(0)}].\n`,
    );
    assert.match(await outputOf('-reconfig', 'datanode', ipc(0), 'status'), /: started at .+ and finished at .+\.\n$/);

    assert.match(await properties('namenode', cluster.rpc), /properties:\n(\S+\n)*fs.protected.directories\n/);
    const status = () => outputOf('-reconfig', 'namenode', cluster.rpc, 'status');
    assert.equal(await status(), `Reconfiguring status for node [${cluster.rpc}]: no task was found.\n`);
    await outputOf('-reconfig', 'namenode', cluster.rpc, 'start');
    assert.match(await status(), /: started at .+ and finished at .+\.\n$/);

    const all = await admin('-reconfig', 'datanode', 'livenodes', 'status');
    assert.match(all.out, /\nRetrieval of reconfiguration status successful on 2 nodes, failed on 0 nodes\.\n$/);
  });

  test('rfs groups prints the groups of each user that is named', async () => {
    const { code, out } = await rfs('groups', 'root', 'nobody-known');
    assert.equal(code, 0);
    assert.match(out, /^root : root.*\nnobody-known :\n$/);
  });

  test('rfs debug recovers a lease', async () => {
    assert.deepEqual(await rfs('debug', 'recoverLease', '-path', '/none'), {
      code: 1,
      out: '',
      err: 'recoverLease got exception: File does not exist: /none\nGiving up on recoverLease for /none after 1 try\n',
    });
    assert.equal((await rfs('debug', 'recoverLease', '-path', '/few')).out, 'recoverLease SUCCEEDED on /few\n');
  });

  test('users other than the superuser are refused', async () => {
    const environment = { HADOOP_CONF_DIR: cluster.description.conf, HADOOP_USER_NAME: 'stranger' };
    const refused = await runRfsInProcess(['dfsadmin', '-refreshNodes'], environment);
    assert.match(refused.err, /^refreshNodes: Access denied for user stranger\. Superuser privilege is required/);
    assert.equal(refused.code, 255);
  });

  test('a datanode shuts down on request', async () => {
    assert.equal(await outputOf('-shutdownDatanode', ipc(1)), `Submitted a shutdown request to datanode ${ipc(1)}\n`);
    await until('it refuses calls', async () => (await admin('-getDatanodeInfo', ipc(1))).code === 255);
    const gone = await admin('-getDatanodeInfo', ipc(1));
    assert.match(gone.err, /^getDatanodeInfo: Datanode unreachable\. java\.net\.ConnectException: /);
  });
});
