import process from 'node:process';
import { option, parseOptions } from '../options/index.js';
import { pinToLoadCore, SERVER_AND_LOAD_CORES, SERVER_CORE, withAllSystemsRunning } from '../peers/index.js';
import { compareInRounds, METADATA_OPERATIONS, REPLICAS, ROUND_CLI_OPTIONS } from './rounds/index.js';

/**
 * How many metadata operations per second does a client get from a namenode on one core, and how much of the namenode's CPU
 * time does each take? The client has the other core. Every reply is checked.
 */
const options = parseOptions({
  ...ROUND_CLI_OPTIONS,
  /** Lets the namenode and the client use both cores. */
  unpinned: option.flag(),
});

if (!options.unpinned) pinToLoadCore();
const choice = {
  peers: options.peers,
  datanodes: 0,
  cores: options.unpinned ? SERVER_AND_LOAD_CORES : [SERVER_CORE],
  properties: { 'dfs.replication': String(REPLICAS), 'dfs.namenode.fs-limits.min-block-size': '16' },
};
const tables = await withAllSystemsRunning(choice, (peers) => {
  const subjects = peers.map(({ name, rpc, namenodePid }) => ({ name, rpc, pid: namenodePid, otherPids: [] }));
  return compareInRounds(subjects, METADATA_OPERATIONS, REPLICAS, options);
});
process.stdout.write(tables);
