import { formatAddress } from '@rfs/base/address';
import type { Clock, Random } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { CreateFileOptions, DfsClient } from '@rfs/client/dfs';
import type { DatanodeJson } from '@rfs/namenode/endpoints';
import { refusalError } from '@rfs/protocol/exceptions';
import {
  adviceFinding,
  type DoctorFinding,
  errorFinding,
  inconclusiveFinding,
  okFinding,
} from '../../../contract/index.js';
import { errorFirstLine, pickDatanodesToProbe, withProbeTimeout } from '../probes.js';

const BLOCK_BYTES = 4096;
const NEXT = "Check that this machine and the other datanodes can reach the datanode's data port, and check its log.";

export interface BlockProbeDeps {
  /**
   * The client for the probes. It must not retry a block on other datanodes, which would hide the failure. It is closed
   * at the end.
   */
  readonly client: DfsClient;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Writes and reads a block on each datanode that takes new blocks, and one through a pipeline. The files are in a temporary
 * directory, which is deleted afterwards.
 */
export async function probeBlockReadWrite(
  datanodes: readonly DatanodeJson[],
  deps: BlockProbeDeps,
): Promise<DoctorFinding[]> {
  const { client, random } = deps;
  const able = datanodes.filter(
    ({ admin, state, stopping }) => admin === 'in-service' && state !== 'dead' && !stopping,
  );
  try {
    if (able.length === 0) return [inconclusiveFinding('No block was written, because no datanode is in service.')];
    const directory = await makeDirectory(deps);
    if (typeof directory !== 'string') return [directory];
    const [pipeline, ...problems] = await Promise.all([
      checkPipeline(`${directory}/pipeline`, Math.min(client.settings.replication, able.length), deps),
      ...pickDatanodesToProbe(able, random).map((datanode, number) =>
        checkDatanode(`${directory}/${number}`, datanode, deps),
      ),
    ]);
    const good = problems.filter((problem) => problem === undefined).length;
    const summary = okFinding(`A block was written and read on ${good} of ${able.length} datanodes.`);
    const leftover = await removeDirectory(directory, deps);
    return [good > 0 ? summary : undefined, ...problems, pipeline, leftover].filter((found) => found !== undefined);
  } finally {
    client.close();
  }
}

/** Deletes and purges the directory. If a step fails, the finding has the command that repeats it. */
async function removeDirectory(
  directory: string,
  { client, clock }: BlockProbeDeps,
): Promise<DoctorFinding | undefined> {
  const attempt = (step: Promise<unknown>, outcome: string, command: string): Promise<DoctorFinding | undefined> =>
    withProbeTimeout(step, clock).then(
      () => undefined,
      (error) => adviceFinding(`${directory} was not ${outcome}: ${errorFirstLine(error)}`, `${command} ${directory}`),
    );
  return (
    (await attempt(client.delete(directory, true), 'deleted', 'rfs fs -rm -r -skipTrash')) ??
    attempt(client.deleted.purgeIfPermitted(directory), 'purged', 'rfs dfsadmin -purgeDeleted')
  );
}

/** Makes the directory in the first usual place where the user may write. */
async function makeDirectory({ client, clock, random }: BlockProbeDeps): Promise<string | DoctorFinding> {
  const name = `.rfs-doctor-${Buffer.from(random.bytes(8)).toString('hex')}`;
  let reason = '';
  for (const path of [`/tmp/${name}`, `/user/${client.user}/${name}`, `/${name}`]) {
    try {
      await withProbeTimeout(client.mkdirs(path, 0o700, false), clock);
      return path;
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      reason = errorFirstLine(error);
      if (error.failure.code === 'SocketTimeoutException') break;
    }
  }
  return inconclusiveFinding(
    `No block was written, because no directory can be created in /tmp, the home directory or /: ${reason}`,
  );
}

async function checkDatanode(
  path: string,
  { name }: DatanodeJson,
  deps: BlockProbeDeps,
): Promise<DoctorFinding | undefined> {
  const holders = await roundTrip(path, { replication: 1, favoredNodes: [name] }, deps);
  if (holders instanceof FailureError) return problemOf(`on the datanode ${name}`, holders);
  if (holders.includes(name)) return undefined;
  return inconclusiveFinding(
    `The datanode ${name} was not checked, because the namenode placed its block on ${holders.join(', ')}.`,
  );
}

async function checkPipeline(
  path: string,
  replication: number,
  deps: BlockProbeDeps,
): Promise<DoctorFinding | undefined> {
  if (replication < 2) return undefined;
  const result = await roundTrip(path, { replication }, deps);
  const where = `with replication ${replication}`;
  return result instanceof FailureError
    ? problemOf(where, result)
    : okFinding(`A block was written and read ${where}.`);
}

/** The finding for a failed probe. A denial of this user's access says nothing about the datanodes. */
function problemOf(where: string, error: FailureError): DoctorFinding {
  const text = `A block could not be written and read ${where}: ${errorFirstLine(error)}`;
  return /^(AccessControl|SafeMode|.*Quota.*)Exception$/.test(error.failure.code)
    ? inconclusiveFinding(text)
    : errorFinding(text, NEXT);
}

/** Writes a file and reads it back. Returns the data addresses of its replicas. */
function roundTrip(
  path: string,
  options: CreateFileOptions,
  { client, clock, random }: BlockProbeDeps,
): Promise<string[] | FailureError> {
  const probe = async (): Promise<string[]> => {
    const bytes = random.bytes(BLOCK_BYTES);
    const file = await client.create(path, { ...options, ecPolicyName: 'replication', lengthBytes: BLOCK_BYTES });
    await file.write(bytes);
    await file.close();
    const read = Buffer.alloc(BLOCK_BYTES);
    await (await client.open(path)).read(0, read);
    if (!read.equals(bytes)) throw refusalError('IOException', 'the data read differs from the data written');
    const { blocks } = await client.blockLocations(path, 0, BLOCK_BYTES);
    // Truncate before deleting: undelete would retain the block, and its single replica would lower the cluster's
    // reported fault tolerance.
    await client.truncate(path, 0);
    return blocks.flatMap(({ locs }) => locs.map(({ id }) => formatAddress({ host: id.ipAddr, port: id.xferPort })));
  };
  return withProbeTimeout(probe(), clock).catch((error) =>
    error instanceof FailureError ? error : Promise.reject(error),
  );
}
