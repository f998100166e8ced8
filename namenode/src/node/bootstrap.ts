import { join } from 'node:path';
import { type Config, datanodeOptions, namenodeOptions as options } from '@rfs/base/config';
import { type Disk, pause } from '@rfs/base/env';
import { type Failure, isFailure, StartRefused } from '@rfs/base/failure';
import { NOT_A_MEMBER_EXCEPTION } from '@rfs/protocol/rpc';
import type { RaftGroupJoiner } from '../consensus/peers/index.js';
import type { DatanodeService } from '../datanodes/index.js';
import type { NamenodeEnv } from '../environment/index.js';
import { rpcAddress } from '../environment/index.js';
import { clusterSecretPath, JOURNAL_DIRECTORY_NAME, localCheckpointIndex } from '../storage/index.js';
import { describeApacheDirectoryConflict } from './apache-directories.js';
import type { NamenodeCore } from './core.js';

const POLL_MS = 200;
/** How long startup waits for members that must respond. */
const MEMBERS_WAIT_MS = 60_000;

export interface BootstrapDeps {
  readonly config: Config;
  readonly env: NamenodeEnv;
  readonly core: NamenodeCore;
  readonly joining: RaftGroupJoiner;
  readonly datanodes: Pick<DatanodeService, 'formerCluster'>;
}

/**
 * Whether a namenode with an empty journal may create a file system. Its directory may be empty because a disk is lost
 * or not mounted, so it first queries the other members, and listens for datanodes. If the result is false, it waits to
 * join its group. Throws StartRefused when there is no group that it could join. Its ports must be open.
 */
export async function mayBootstrap(deps: BootstrapDeps): Promise<boolean> {
  const { config, env, core, joining } = deps;
  const { clock, log } = env;
  // No other process can know a port that the system has just chosen, so there is no need to wait.
  const waitMs = rpcAddress(config).port === 0 ? 0 : config.get(options.formatWaitMs);
  const endMs = clock.monotonicMs() + waitMs;
  if (waitMs > 0)
    log.info('the name directory is empty; waiting for datanodes or members of an existing file system', { waitMs });
  for (; ; await pause(clock, POLL_MS)) {
    const silent: string[] = [];
    for (const { address, response } of await joining.describeOthers()) {
      if (isFailure(response)) {
        if (response.code === NOT_A_MEMBER_EXCEPTION) throw otherSecret(deps, response);
        silent.push(address);
      } else if (response.clusterId !== '') {
        log.info('another member has a file system, so this node creates none and joins that one', { address });
        return false;
      } else if (response.bootstrapsAs !== undefined && response.bootstrapsAs < core.nodeConfig.node.name) {
        log.info('another member was started with --bootstrap too, so this node waits for it', { address });
        return false;
      }
    }
    const obstacle = obstacleTo(deps);
    if (obstacle !== undefined && core.nodeConfig.isAlone) throw new StartRefused(obstacle);
    if (obstacle !== undefined) {
      log.error('this node waits for the other members of its group', { reason: obstacle });
      return false;
    }
    if (clock.monotonicMs() < endMs) continue;
    if (silent.length === 0 || !config.get(options.formatNeedsAllMembers)) return true;
    if (clock.monotonicMs() < endMs + MEMBERS_WAIT_MS) continue;
    throw new StartRefused(
      `the name directory is empty, and the members at ${silent.join(', ')} do not respond. They may have an ` +
        `existing file system. Start them, or set ${options.formatNeedsAllMembers.key} to false`,
    );
  }
}

function otherSecret({ config, core }: BootstrapDeps, { message }: Failure): StartRefused {
  const path = clusterSecretPath(config, core.directories.first);
  return new StartRefused(`${message}. Copy the secret of another member to ${path} and start again`);
}

/** Why no file system may be created, with advice; undefined if one may be created. */
function obstacleTo(deps: BootstrapDeps): string | undefined {
  const { config, core } = deps;
  const empty = `the name directory ${core.directories.first} is empty`;
  const ofApache = describeApacheDirectoryConflict(config, deps.env.disk);
  if (ofApache !== undefined) return ofApache;
  if (localCheckpointIndex(deps.env.disk, core.directories.first) > 0)
    return `${empty}, except for a checkpoint of an earlier file system. Continue from it (docs/recover/damaged-member.md), or delete it`;
  if (!config.get(options.allowFormat)) return `${empty}, and ${options.allowFormat.key} is false. Set it to true once`;
  if (core.machine.appliedIndex > 0) {
    return `${empty}, but the remote store holds cluster ${core.machine.groupId}. To recover from the store, run "rfs restore --in-place"`;
  }
  // The datanodes of a federation have the root group's file system before an additional nameservice is created.
  const datanode = core.nodeConfig.additional === undefined ? datanodeOfEarlierCluster(deps) : undefined;
  if (datanode === undefined) return undefined;
  return (
    `${empty}, but ${datanode} has an earlier file system. Mount the disk of the name directory, or use a backup: rfs restore. ` +
    'For a new file system, first stop the datanodes and empty their directories'
  );
}

function datanodeOfEarlierCluster({ config, env, datanodes: { formerCluster } }: BootstrapDeps): string | undefined {
  if (formerCluster !== undefined) return `the datanode at ${formerCluster.address} (${formerCluster.clusterId})`;
  const local = config
    .suffixed(datanodeOptions.dataDirs)
    ?.find(({ path }) => env.disk.exists(join(path, 'current', 'VERSION')));
  return local && `the data directory ${local.path}`;
}

/**
 * Throws StartRefused before anything is written, if this node would create a file system beside an Apache file system.
 */
export function checkNoApacheFileSystem(config: Config, disk: Disk): void {
  const obstacle = describeApacheDirectoryConflict(config, disk);
  const hasRun = config.get(options.nameDirs).some(({ path }) => disk.exists(join(path, JOURNAL_DIRECTORY_NAME)));
  if (obstacle !== undefined && !hasRun) throw new StartRefused(obstacle);
}
