import { idToText } from '@rfs/base/ids';
import type { DfsClient } from '@rfs/client/dfs';
import { openClient } from '@rfs/client/environment';
import type { ParityCheckResult } from '@rfs/client/reading';
import { ecPolicyFromProto } from '@rfs/protocol/erasure-coding';
import type { CommandContext } from '../../contract/index.js';
import { clientConfig } from '../../hadoop/index.js';
import { UsageError } from '../../options/index.js';
import { trustedLines } from '../../terminal/index.js';
import { popFlag, popOptionValue } from '../dfsadmin/text/args.js';
import { parsePathUri, toAbsolutePath } from '../fs/model/path.js';
import type { DebugSubcommand } from './command.js';

interface Choice {
  /** The name of the only group to check. */
  readonly only: string | undefined;
  readonly skipsFailures: boolean;
}

export const verifyEcSubcommand: DebugSubcommand = {
  usage: 'verifyEC -file <file> [-blockId <blk_Id>] [-skipFailureBlocks]',
  help:
    '  Read all internal blocks of an erasure coded file, and check that the parity matches the data.\n' +
    '  -blockId checks only this block group.\n' +
    '  -skipFailureBlocks continues after a block group fails the check.',
  async run(given, context) {
    const args = [...given];
    const file = popOptionValue(args, '-file');
    const choice = { only: popOptionValue(args, '-blockId'), skipsFailures: popFlag(args, '-skipFailureBlocks') };
    if (file === undefined) throw new UsageError('You must supply a -file argument to verifyEC.');
    const found = clientConfig(context.generic, context);
    const name = parsePathUri(file);
    const { scheme, authority } = name.authority ? name : parsePathUri(found.defaultFs);
    if ((name.scheme ?? scheme) !== 'hdfs' || !authority) throw new UsageError(`${file} is not in an HDFS file system`);
    const client = openClient(found, { authority });
    try {
      const path = toAbsolutePath(name.path, client.homeDirectory);
      const problem = await whyNotCheckable(client, path);
      if (problem === undefined) return (await checkGroups(client, path, choice, context)) ? 0 : 1;
      context.terminal.err(`File ${file} ${problem}.\n`);
      return 1;
    } finally {
      client.close();
    }
  },
};

async function whyNotCheckable(client: DfsClient, path: string): Promise<string | undefined> {
  const status = await client.getFileInfo(path);
  if (status === undefined) return 'does not exist';
  if (status.kind !== 'file') return 'is not a regular file';
  if (!(await client.isFileClosed(path))) return 'is not closed';
  return status.isErasureCoded ? undefined : 'is not erasure coded';
}

/**
 * Verifies the block groups of a file, and returns true if all are healthy. Each group is located just before it is
 * read, so that its tokens are fresh.
 */
async function checkGroups(
  client: DfsClient,
  path: string,
  { only, skipsFailures }: Choice,
  { terminal }: CommandContext,
): Promise<boolean> {
  let isHealthy = true;
  for (let offset = 0; isHealthy || skipsFailures;) {
    const { blocks, ecPolicy, fileLength } = await client.blockLocations(path, offset, 1);
    const [group] = blocks;
    if (offset >= fileLength || group === undefined || ecPolicy === undefined) break;
    offset = group.offset + (group.b.numBytes || 1);
    const name = `blk_${idToText(group.b.blockId)}`;
    if (only !== undefined && only !== name) continue;
    terminal.out(`Checking EC block group: ${name}\n`);
    // Only a request of unlimited length gets the internal blocks on silent datanodes.
    const [located = group] = (await client.blockLocations(path, group.offset, Number.MAX_SAFE_INTEGER)).blocks;
    const result = await client.checkParity(located, ecPolicyFromProto(ecPolicy));
    if (result.kind === 'consistent') terminal.out('Status: OK\n');
    else terminal.err(`Status: ERROR, message: ${explain(result)}\n`);
    isHealthy &&= result.kind === 'consistent';
    if (only !== undefined) return isHealthy;
  }
  if (only !== undefined) throw new UsageError(`${path} has no block group ${only}`);
  if (isHealthy) terminal.out(trustedLines('\nAll EC block group status: OK\n'));
  return isHealthy;
}

function explain(result: Exclude<ParityCheckResult, { kind: 'consistent' }>): string {
  if (result.kind === 'incomplete')
    return `Block group is under-erasure-coded. Internal blocks that cannot be read: ${result.blockIndices.join(', ')}.`;
  const suspect =
    result.suspect === undefined
      ? ''
      : ` The internal blocks are consistent if internal block ${result.suspect} is excluded.`;
  return `EC compute result not match. The internal blocks differ after their byte ${result.offset}.${suspect}`;
}
