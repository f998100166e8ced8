import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { killHard, NamenodeProcess, ProcessCluster, runRfs } from '@rfs/testing/cluster';
import { RecoveryGuideRunner } from '@rfs/testing/recovery/guide.fixture';

test('a lost nameservice is restored alone and recovered, and is given up when it is lost again', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'rfs-lost-'));
  const options = ['--nameservices', '3', '--datanodes', '0', '--no-flight', '--no-restart'];
  const cluster = await ProcessCluster.start('--dir', join(root, 'up'), ...options);
  let restored: NamenodeProcess | undefined;
  t.after(async () => {
    await restored?.end('SIGKILL');
    await cluster.stop();
    rmSync(root, { recursive: true });
  });
  const environment = { HADOOP_CONF_DIR: cluster.description.conf };
  const rfs = async (command: string): Promise<string> => {
    const { code, out, err } = await runRfs(command.split(' '), environment);
    assert.equal(code, 0, `${command}: ${err}`);
    return out;
  };
  const { pid, dir } = cluster.description.namenodes.find(({ nameservice }) => nameservice === 'ns2')!;
  const [backup, conf] = [join(root, 'backup'), join(dir, 'conf')];
  await rfs('fs -mkdir -p /data/kept /data/renamed');
  await rfs('fs -touchz /vanishes');
  await rfs('federation move /data ns2');
  await rfs(`backup ${backup}`);
  await rfs('fs -mv /data/renamed /renamed');
  await rfs('fs -mv /vanishes /data/vanishes');
  await killHard(pid);
  rmSync(join(dir, 'name'), { recursive: true });

  const guide = new RecoveryGuideRunner('A nameservice is lost', { 'namespace.backup': backup });
  await rfs(`restore ${backup} --conf ${conf}`);
  restored = new NamenodeProcess(['--conf', conf]);
  await restored.rpc();
  assert.match(await guide.run('rfs federation recover', environment), /^duplicate {2}\/data\/renamed: .* \/renamed /m);
  await guide.run('rfs federation recover --yes', environment);
  assert.match(await guide.run('rfs restore --report', environment), /^ {2}lost +\/vanishes: in the backup/m);
  await rfs('dfsadmin -safemode forceExit');
  assert.equal(await rfs('fs -ls -R -C /'), '/data\n/data/kept\n/renamed\n');

  await restored.end('SIGKILL');
  assert.match(
    await guide.run('rfs federation remove ns2 --lost', environment),
    /^ {2}\/data\n.*\nNothing was changed/m,
  );
  await guide.run('rfs federation remove ns2 --lost --yes', environment);
  assert.match(await rfs('federation status'), /ns2: removed as lost/);
  await guide.run('rfs federation remove ns2 --lost --delete-blocks', environment);
  guide.checkAllRan();
  assert.match(await rfs('federation remove ns2 --lost --yes'), /are moved to the replica trash/);
  await rfs('fs -mkdir /data/new');
  assert.match(await rfs('events'), /\/data\/new/);
  assert.match(await rfs('fsck /'), /HEALTHY/);
  // The backup has no part for ns2, so ns3 is its second one.
  await rfs('federation move /data ns3');
  await rfs(`backup ${backup}-2`);
  await rfs(`meta export --backup ${backup}-2 / --table directories --format csv -o ${backup}.csv`);
  assert.match(readFileSync(`${backup}.csv`, 'utf8'), /\/data\/new/);
});
