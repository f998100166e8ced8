import type { Random } from '@rfs/base/env';
import { runRfs } from '../cluster/index.js';
import { pick, SNAPSHOTTABLE_DIRECTORY_PATH, WORKLOAD_DIRECTORIES, WORKLOAD_ROOT } from './model.js';
import { errorFirstLine, type MixedWorkloadContext } from './run.js';

/** The erasure coding policies that workload.sh adds. */
const POLICIES = ['RS-3-2-64k', 'XOR-2-1-32k'];
const COMMAND_MS = 30_000;

/** Runs one random command that rewrites, moves or caches data and must change no content. Some are killed on their way. */
export async function runRandomAdminCommand(run: MixedWorkloadContext, random: Random): Promise<void> {
  const directory = pick(random, WORKLOAD_DIRECTORIES);
  const command = pick(random, [
    `ec -convert -path ${directory} -policy ${pick(random, POLICIES)}`,
    `ec -convert -path ${directory} -policy ${pick(random, POLICIES)}`,
    `ec -convert -path ${directory} -replicate`,
    `storage optimize ${pick(random, [WORKLOAD_ROOT, directory])}`,
    `storage set ${pick(random, [`${WORKLOAD_ROOT}/lz4`, SNAPSHOTTABLE_DIRECTORY_PATH])} --compression ${pick(random, ['lz4', 'lz4', 'none'])}`,
    `storagepolicies -setStoragePolicy -path ${directory} -policy ${pick(random, ['HOT', 'WARM', 'COLD'])}`,
    `storagepolicies -satisfyStoragePolicy -path ${directory}`,
    `cacheadmin -addDirective -path ${directory} -pool mixed`,
    `cacheadmin -removeDirectives -path ${directory}`,
    `mover -p ${WORKLOAD_ROOT}`,
    'balancer -threshold 1 -idleiterations 1',
  ]);
  const words = command.split(' ');
  const { code, err } = await runRfs(words, {}, random.below(6) === 0 ? 800 + random.below(1500) : COMMAND_MS);
  run.note(`rfs ${words[0]}`, `${words.slice(1).join(' ')}: exit code ${code} ${errorFirstLine(err)}`);
  await run.pause(1000);
}
