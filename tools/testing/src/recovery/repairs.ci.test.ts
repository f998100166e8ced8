import assert from 'node:assert/strict';
import { readdirSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { type CreateFileOptions, DfsClient } from '@rfs/client/dfs';
import { callAsync, protocols } from '@rfs/protocol/rpc';
import {
  DaemonProcess,
  isProcessAlive,
  killHard,
  resumeProcess,
  rpcClientOf,
  suspendProcess,
  until,
} from '../cluster/index.js';
import { BLOCK_BYTES, flipByte, startFsckRepairCluster } from './repairs.fixture.js';

const DATA = Buffer.from(seededRandom(1).bytes(3 * BLOCK_BYTES));

test("fsck's repairs keep all readable bytes", async (t) => {
  const { cluster, dfs, rfs, write, read, replicasAt } = await startFsckRepairCluster(t, '--restart', 'false');
  const [namenode, datanode] = [cluster.description.namenodes[0]!, cluster.description.datanodes[0]!];
  const writeDamaged = async (path: string, damage: (file: string) => void): Promise<void> => {
    await write(path, DATA);
    for (const file of await replicasAt(path, BLOCK_BYTES)) damage(file);
    await until(`${path} is corrupt`, async () => !(await read(path)) && (await rfs(`fsck ${path}`)).code === 1);
  };
  const kill = async (pid: number): Promise<void> => {
    killHard(pid);
    await until('the daemon has exited', () => !isProcessAlive(pid));
  };
  const restart = (command: 'namenode' | 'datanode', dir: string): DaemonProcess => {
    const daemon = new DaemonProcess(command, ['--conf', join(dir, 'conf')]);
    restarted.push(daemon);
    return daemon;
  };
  const restarted: DaemonProcess[] = [];

  await t.test('-move -delete copies again beside an older copy, and sends the replicas to the trash', async () => {
    await writeDamaged('/torn', (file) => flipByte(file, 1030));
    await dfs.mkdirs('/lost+found/torn');
    const copies = 'bytes 0-17407, 32768-49151 in /lost+found/torn.1';
    const repairsOf = async (line: string) => JSON.parse((await rfs(line)).out).repairs;
    assert.deepEqual(await repairsOf('fsck /torn -move -delete --dry-run --json'), [
      `/torn would be moved: ${copies}`,
      '/torn would be deleted',
    ]);
    assert.deepEqual(await repairsOf('fsck /torn -move -delete --json'), [`/torn was moved: ${copies}`]);
    assert.deepEqual(await read('/lost+found/torn.1/0'), DATA.subarray(0, 17_408));
    assert.deepEqual(await read('/lost+found/torn.1/1'), DATA.subarray(32_768));
    assert.equal(await dfs.getFileInfo('/torn'), undefined);
    await until('the replicas are in the trash', async () =>
      /"replicas": ?3\b/.test((await rfs('dfsadmin -replicaTrash status --json')).out),
    );
  });

  await t.test('a replica whose meta file is missing counts as lost', async () => {
    await writeDamaged('/unverifiable', (file) => {
      const meta = readdirSync(dirname(file)).find((name) => name.startsWith(`${basename(file)}_`));
      rmSync(join(dirname(file), meta!));
    });
    assert.equal((await rfs('fsck /unverifiable -salvage')).code, 0);
    assert.deepEqual(await read('/unverifiable'), DATA.subarray(0, BLOCK_BYTES));
  });

  await t.test('a file in a snapshot can be copied, but neither deleted nor salvaged', async () => {
    await writeDamaged('/dir/f', rmSync);
    await rfs('dfsadmin -allowSnapshot /dir');
    await dfs.snapshots.create('/dir', 's');
    for (const path of ['/dir/.snapshot/s', '/.reserved/raw/dir'])
      assert.match((await rfs(`fsck ${path} -salvage`)).err, /Use the ordinary path/);
    await dfs.delete('/dir/f', false);
    for (const action of ['-delete --dry-run', '-move -delete'])
      assert.match((await rfs(`fsck /dir -includeSnapshots ${action}`)).out, /not deleted: A snapshot cannot/);
    const copy = '/lost+found/dir/_snapshot/s/f/1';
    assert.deepEqual(await read(copy), DATA.subarray(2 * BLOCK_BYTES));
    assert.equal((await dfs.getFileInfo(copy))?.mode, 0o600);
    await dfs.snapshots.remove('/dir', 's');
  });

  await t.test(
    '-salvage neither changes the owner of nor deletes a file that has replaced its staged copy',
    async ({ mock }) => {
      const src = '/shared/bait';
      for (const path of [src, '/shared/secret']) await write(path, DATA.subarray(0, 100), { mode: 0o600 });
      await dfs.setOwner(src, 'mallory', 'staff');
      const secret = await dfs.getFileInfo('/shared/secret');
      await rfs(`fs -setfattr -n raw.key -v bait /.reserved/raw${src}`);
      const rpc = rpcClientOf(cluster);
      await callAsync(rpc, protocols.client, 'append', { src, clientName: 'gone' });
      await callAsync(rpc, protocols.client, 'fsync', { src, client: 'gone', lastBlockLength: 200 });
      rpc.close();
      mock.method(DfsClient.prototype, 'recoverLease', () => Promise.reject(new Error('refused by the test')));
      const { create } = DfsClient.prototype;
      let staged = '';
      mock.method(
        DfsClient.prototype,
        'create',
        async function (this: DfsClient, path: string, options: CreateFileOptions) {
          const output = await create.call(this, path, options);
          staged = `/shared/${basename(path)}`;
          await dfs.rename2(staged, '/shared/aside');
          await dfs.rename2('/shared/secret', staged);
          return output;
        },
      );
      assert.match((await rfs('fsck /shared -salvage')).out, /Skipped .* was moved or deleted/);
      const found = await dfs.getFileInfo(staged);
      assert.deepEqual([found?.fileId, found?.owner], [secret?.fileId, secret?.owner]);
      const rawOf = async (path: string) =>
        (await dfs.attributes.xattrs(`/.reserved/raw${path}`)).map(({ name }) => name);
      assert.deepEqual([await rawOf(staged), await rawOf('/shared/aside')], [[], ['key']]);
      await dfs.delete('/shared', true);
    },
  );

  await t.test('a failed -salvage keeps the file and removes its staged copy', async () => {
    await writeDamaged('/full/f', rmSync);
    await rfs('dfsadmin -setSpaceQuota 1 /full');
    assert.match((await rfs('fsck /full -salvage')).out, /Skipped .*quota/);
    assert.equal((await dfs.getFileInfo('/full/f'))?.lengthBytes, DATA.length);
    assert.match((await rfs('fs -ls /full')).out, /^Found 1 items/);
    assert.equal(await dfs.getFileInfo('/lost+found/full'), undefined);
    await dfs.delete('/full', true);
  });

  await t.test('an entry that replaces the file during the copy is kept', async () => {
    await writeDamaged('/replaced', rmSync);
    await write('/output/part-0', DATA);
    suspendProcess(datanode.pid);
    const running = rfs('fsck /replaced -move -delete');
    await until('the copy has begun', async () => (await rfs('fs -ls /lost+found')).out.includes('_COPYING_'));
    await dfs.rename2('/replaced', '/damaged');
    await dfs.rename2('/output', '/replaced');
    resumeProcess(datanode.pid);
    assert.match((await running).out, /\/replaced was not deleted: .*FAILED/s);
    assert.deepEqual(await read('/replaced/part-0'), DATA);
  });

  await t.test('a file is kept if the datanode of an intact block has just died', async () => {
    await kill(datanode.pid);
    for (const action of ['-move -delete', '-salvage']) {
      assert.notEqual((await rfs(`fsck /damaged ${action}`)).code, 0);
      assert.equal((await dfs.getFileInfo('/damaged'))?.lengthBytes, DATA.length);
    }
    assert.doesNotMatch((await rfs('fs -ls /lost+found')).out, /_COPYING_|damaged/);
  });

  await t.test(
    'a restarted namenode waits for a datanode until it is declared lost, and again after its return',
    async () => {
      const refuses = async (action: string): Promise<boolean> => {
        const { code, out, err } = await rfs(`fsck / ${action}`);
        return code === 255 && /are down or lack a disk.*-declareLost/.test(out + err);
      };
      await kill(namenode.pid);
      restart('namenode', namenode.dir);
      await until('the namenode has left safe mode', async () => (await rfs('dfsadmin -safemode leave')).code === 0);
      for (const action of ['-salvage', '-delete', '-move -delete'])
        await until(`${action} is refused`, () => refuses(action));
      assert.equal((await rfs('dfsadmin -declareLost elsewhere')).code, 1);
      assert.equal((await rfs(`dfsadmin -declareLost ${datanode.data}`)).code, 0);
      assert.equal((await rfs('fsck /damaged -delete')).code, 1);
      assert.equal(await dfs.getFileInfo('/damaged'), undefined);

      const returned = restart('datanode', datanode.dir);
      await until('the other file is readable', async () => (await read('/replaced/part-0'))?.equals(DATA) === true);
      assert.equal((await rfs(`dfsadmin -declareLost ${datanode.data}`)).code, 1);
      await returned.end('SIGTERM');
      await until('-salvage is refused again', () => refuses('-salvage'));
    },
  );
  for (const daemon of restarted) await daemon.end('SIGKILL');
});

test('after a failover, fsck knows a corrupt replica whose datanode is down', async (t) => {
  const layout = ['--namenodes', '3', '--restart', 'false', '-Ddfs.namenode.stale.datanode.interval=600000'];
  const { cluster, rfs, write, read, replicasAt } = await startFsckRepairCluster(t, ...layout);
  const { namenodes, datanodes } = cluster.description;
  await write('/file', DATA);
  for (const file of await replicasAt('/file', 0)) flipByte(file, 0);
  assert.equal(await read('/file'), undefined);
  for (const { http } of namenodes) {
    await until(`${http} has the report of the datanode`, async () => {
      const response = await fetch(`http://${http}/metrics`);
      return /^rfs_rpc_call_seconds_count.*datanode.*reportBadBlocks.* [1-9]/im.test(await response.text());
    });
  }
  for (const { pid } of [...datanodes, ...cluster.now().namenodes.filter(({ state }) => state === 'active')])
    killHard(pid);
  assert.equal((await rfs('fs -mkdir /after-failover')).code, 0);
  assert.match((await rfs('fsck /file')).out, /is CORRUPT\n$/);
});
