import process from 'node:process';
import { oneOf, option, parseOptions } from '../options/index.js';
import { withQuorumClusters } from '../peers/index.js';
import { compareInRounds, ROUND_CLI_OPTIONS, WRITE_OPERATIONS } from './rounds/index.js';

/**
 * How many changes per second does a client get from a group that writes each change to two of three disks, and how much CPU
 * time do the active namenode and the other members need? Three rfs namenodes are compared with Apache's active namenode and
 * three journal nodes. All processes, including the client, share all cores and the disk.
 */
const options = parseOptions({ ...ROUND_CLI_OPTIONS, namenodes: option.value('3', oneOf(['3', '2+1'])) });

await withQuorumClusters(options.peers, options.namenodes, async (quorums) => {
  const terms = await Promise.all(quorums.map(({ term }) => term?.()));
  const subjects = quorums.map(({ name, active, others }) => ({
    name,
    rpc: active.rpc,
    pid: active.pid,
    otherPids: others.map(({ pid }) => pid),
  }));
  process.stdout.write(await compareInRounds(subjects, WRITE_OPERATIONS, 0, options));
  for (const [at, { name, term }] of quorums.entries()) {
    // No member has failed, so each election is a false alarm.
    if (term !== undefined) process.stderr.write(`${name}: ${(await term()) - (terms[at] as number)} elections\n`);
  }
});
