import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { dfsClientOf, fetchJmxBean, ProcessCluster, runRfsInProcess, until } from '../cluster/index.js';

const DATA = Buffer.from(seededRandom(7).bytes(300_000));
const FILES = ['/0', '/1', '/2', '/3', '/4', '/5'];

describe('daemons are reconfigured while they run', () => {
  let cluster: ProcessCluster;
  let client: DfsClient;
  before(async () => {
    cluster = await ProcessCluster.start(
      '--datanodes',
      '2',
      '--no-flight',
      '-D',
      'dfs.disk.balancer.plan.threshold.percent=0',
    );
    client = dfsClientOf(cluster);
  });
  after(async () => {
    client.close();
    await cluster.stop();
  });

  const datanode = () => cluster.description.datanodes[0]!;
  const admin = async (...words: readonly string[]): Promise<string> => {
    const { code, out, err } = await runRfsInProcess(['dfsadmin', ...words], {
      HADOOP_CONF_DIR: cluster.description.conf,
    });
    assert.equal(code, 0, err);
    return out;
  };
  /** Sets properties in a daemon's hdfs-site.xml. A later one wins. */
  const configure = (properties: Readonly<Record<string, string>>, dir = datanode().dir): void => {
    const file = join(dir, 'conf/hdfs-site.xml');
    const xml = Object.entries(properties).map(
      ([name, value]) => `<property><name>${name}</name><value>${value}</value></property>`,
    );
    fs.writeFileSync(
      file,
      fs.readFileSync(file, 'utf8').replace('</configuration>', `${xml.join('')}</configuration>`),
    );
  };
  /** Resolves to the status at the end. */
  const reconfigure = async (type: 'namenode' | 'datanode', properties: Readonly<Record<string, string>>) => {
    const [dir, address] =
      type === 'namenode' ? [cluster.description.namenodes[0]!.dir, cluster.rpc] : [datanode().dir, datanode().ipc];
    configure(properties, dir);
    await admin('-reconfig', type, address, 'start');
    let status = '';
    await until('the end of the reconfiguration', async () => {
      status = await admin('-reconfig', type, address, 'status');
      return status.includes('finished');
    });
    return status;
  };
  const useDisks = (...names: readonly string[]): Promise<string> =>
    reconfigure('datanode', { 'dfs.datanode.data.dir': names.map((name) => join(datanode().dir, name)).join(',') });
  const storageId = (name: string) =>
    /storageID=(\S+)/.exec(fs.readFileSync(join(datanode().dir, name, 'current/VERSION'), 'utf8'))![1]!;
  /** How many of the files the namenode knows on the volume. */
  const filesOn = async (name: string): Promise<number> => {
    const located = await Promise.all(FILES.map((src) => client.blockLocations(src, 0, 1)));
    return located.filter(({ blocks }) => blocks[0]?.storageIDs.includes(storageId(name))).length;
  };
  const read = async (path: string): Promise<Buffer> => {
    const pieces: Buffer[] = [];
    for await (const piece of (await client.open(path)).stream()) pieces.push(Buffer.from(piece));
    return Buffer.concat(pieces);
  };

  test('a new disk is filled, and the old one is removed, beside a reader and a writer', async () => {
    for (const path of FILES) {
      const out = await client.create(path);
      await out.write(DATA);
      await out.close();
    }
    const writer = await client.create('/open');
    await writer.write(DATA.subarray(0, 100));
    await writer.hflush();
    let isChanging = true;
    const reader = (async () => {
      while (isChanging) for (const path of FILES) assert.ok(DATA.equals(await read(path)));
    })();
    try {
      assert.match(await useDisks('data', 'new'), /SUCCESS: Changed property dfs.datanode.data.dir/);
      await until('half of the replicas on the new disk', async () => (await filesOn('new')) === 3);
      const foreign = join(cluster.description.datanodes[1]!.dir, 'data/current/VERSION');
      fs.cpSync(foreign, join(datanode().dir, 'foreign/current/VERSION'));
      assert.match(await useDisks('new', 'foreign'), /FAILED: .*foreign: DatanodeUuid=\S+ does not match/s);
      await until('copies of the replicas of the removed disk', async () => (await filesOn('new')) === 6);
    } finally {
      isChanging = false;
      await reader;
    }
    await writer.write(DATA.subarray(100));
    await writer.close();
    assert.ok(DATA.equals(await read('/open')));
    assert.equal(await filesOn('data'), 0);
    assert.match(await (await fetch(`http://${datanode().http}/metrics`)).text(), /^rfs_datanode_volumes_failed 0$/m);
  });

  test('the protected directories and the required free space of a namenode can be reconfigured', async () => {
    const key = 'dfs.namenode.block-placement.min-blocks-for.write';
    const write = async (path: string): Promise<void> => {
      const out = await client.create(path);
      await out.write(DATA);
      await out.close();
    };
    await write('/protected/file');
    const status = await reconfigure('namenode', { 'fs.protected.directories': '/protected', [key]: '1000000000' });
    assert.equal(status.match(/^SUCCESS/gm)?.length, 2);
    assert.match(await (await fetch(`${cluster.description.webhdfs}/conf?name=${key}`)).text(), />1000000000</);
    await assert.rejects(client.delete('/protected', true), /non-empty protected directory/);
    await assert.rejects(write('/refused'), /could only be written to 0 of the 1/);
    await reconfigure('namenode', { [key]: '1' });
    await write('/accepted');
  });

  test('the call queue of a namenode gets new settings, but no invalid ones', async () => {
    const ipc = `ipc.${cluster.rpc.split(':')[1]}`;
    assert.match(await reconfigure('namenode', { [`${ipc}.backoff.enable`]: 'true' }), /SUCCESS: .*backoff.enable/);
    const weights = `${ipc}.faircallqueue.multiplexer.weights`;
    await assert.rejects(reconfigure('namenode', { [weights]: '2,1' }), /expected 4 numbers/);
    assert.match(await reconfigure('namenode', { [weights]: '9,4,2,1' }), /SUCCESS: .*weights/);
  });

  test('lowering the connection limit of a datanode lets running transfers finish', async () => {
    const key = 'dfs.datanode.max.transfer.threads';
    const writersAt = async (): Promise<number> => {
      const metrics = await (await fetch(`http://${datanode().http}/metrics`)).text();
      return Number(/^rfs_datanode_writers (\d+)$/m.exec(metrics)?.[1]);
    };
    const open = async (path: string) => {
      const out = await client.create(path);
      await out.write(DATA);
      await out.hflush();
      return out;
    };
    const writers = [await open('/w1'), await open('/w2')];
    assert.match(await reconfigure('datanode', { [key]: '1' }), /SUCCESS: Changed property dfs.datanode.max.transfer/);
    writers.push(await open('/w3'));
    assert.equal(await writersAt(), 2);
    for (const writer of writers) await writer.close();
    await reconfigure('datanode', { [key]: '4096' });
  });

  test('-refreshNodes finds a list of hosts that the settings did not name at the start', async () => {
    const { dir } = cluster.description.namenodes[0]!;
    const refresh = async (excluded: string): Promise<string> => {
      configure({ 'dfs.hosts.exclude': excluded }, dir);
      await admin('-refreshNodes');
      return admin('-report');
    };
    fs.writeFileSync(join(dir, 'excluded'), '127.0.0.1\n');
    assert.match(await refresh(join(dir, 'excluded')), /Status : Decommission/);
    // As in Hadoop, a blank value replaces an earlier one, and an empty value does not.
    assert.doesNotMatch(await refresh(' '), /Status : Decommission/);
  });

  test('-refreshNamenodes adds a namenode and removes it again', async () => {
    const refresh = async (ids: string): Promise<string[]> => {
      configure({ 'dfs.ha.namenodes.ns': ids });
      await admin('-refreshNamenodes', datanode().ipc);
      const info = await fetchJmxBean(datanode().http, 'Hadoop:service=DataNode,name=DataNodeInfo');
      const actors: { NamenodeAddress: string }[] = JSON.parse(info.BPServiceActorInfo as string);
      return actors.map((actor) => actor.NamenodeAddress);
    };
    const addresses = { 'dfs.namenode.rpc-address.ns.a': cluster.rpc, 'dfs.namenode.rpc-address.ns.b': '127.0.0.1:1' };
    configure({ 'dfs.nameservices': 'ns', ...addresses });
    assert.deepEqual(await refresh('a,b'), [cluster.rpc, '127.0.0.1:1']);
    assert.deepEqual(await refresh('a'), [cluster.rpc]);
  });
});
