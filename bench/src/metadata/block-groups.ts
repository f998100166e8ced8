import process from 'node:process';
import { parseArgs } from 'node:util';
import { protocols } from '@rfs/protocol/rpc';
import { startFakeDatanodes } from '../fake-datanodes/index.js';
import { LoadConnection, RpcLoadGenerator } from '../load/index.js';
import { createBenchDirectory, makeFilesWithBlocks } from '../operations/index.js';
import { anonymousMemoryMb, NamenodeProcess, readMetrics, SERVER_AND_LOAD_CORES } from '../peers/index.js';

/**
 * How much of the namenode's memory does a block group of RS-6-3 take? The block map is all that grows with the groups:
 * the namespace is on disk. The map grows in steps of 65,536 blocks, so fewer groups than a million give too high a figure.
 * The datanodes are fake.
 */
const { values } = parseArgs({ options: { groups: { type: 'string', default: '1000000' } } });
const GROUPS_PER_FILE = 10;
const UNITS = 9;
const USER = 'bench';
const files = Math.ceil(Number(values.groups) / GROUPS_PER_FILE);

const namenode = await NamenodeProcess.start({}, SERVER_AND_LOAD_CORES);
try {
  const datanodes = await startFakeDatanodes(namenode.rpc, UNITS);
  await createBenchDirectory(namenode.rpc, USER);
  const connection = await LoadConnection.open(namenode.rpc, protocols.client, USER);
  await connection.call('setErasureCodingPolicy', { src: '/bench', ecPolicyName: 'RS-6-3-1024k' });
  connection.close();
  const load = await RpcLoadGenerator.open(namenode.rpc, protocols.client, { connections: 8, clients: 32, user: USER });
  await makeFilesWithBlocks(load, datanodes, files, (i) => `/bench/d${Math.floor(i / 1000)}/f${i}`, GROUPS_PER_FILE);
  load.close();
  const metric = await readMetrics(namenode.http);
  const groups = metric('rfs_block_groups');
  const each = metric('rfs_block_map_bytes') / groups;
  const all = anonymousMemoryMb(namenode.pid).toFixed(0);
  process.stdout.write(
    `${groups} groups, ${each.toFixed(0)} bytes each in the block map; the namenode has ${all} MB\n`,
  );
  for (const datanode of datanodes) datanode.stop();
} finally {
  await namenode.stop();
}
