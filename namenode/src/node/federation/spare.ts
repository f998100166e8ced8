import { join } from 'node:path';
import { formatAddress } from '@rfs/base/address';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { readPrivateText, removeMatchingFiles, writePrivateFile } from '@rfs/base/disk';
import { pause } from '@rfs/base/env';
import { type Failure, isFailure, StartRefused } from '@rfs/base/failure';
import { Lifecycle } from '@rfs/base/lifecycle';
import { RpcClientIdentity } from '@rfs/protocol/rpc';
import type { NamenodeEnv } from '../../environment/index.js';
import { FederationRpcLinks, memberFromRpcAddress, NameserviceLeaderCache } from '../../federation/index.js';
import type { AnnounceSpareResponseProto, AssignmentProto } from '../../generated/load.js';
import { runTask } from '../../runtime/index.js';
import { lockNameDirectories, NODE_METADATA_FILES, removeDurably } from '../../storage/index.js';
import type { NamenodeCore } from '../core.js';

/**
 * The file with the spare's assignment as JSON. It is written before the spare joins, so that its Raft id is never used
 * in another group.
 */
const ASSIGNMENT_FILE = NODE_METADATA_FILES.assignment;
/** The content of the assignment file between the spare's removal and the deletion of its state. */
const REMOVED = 'removed';
/** The directory entries that hold a member's state of its group. */
const GROUP_ENTRIES =
  /^(journal|checkpoint[-.].*|copies|integrity|block-map|store|state-.*|installed-state.*|monitoring\.json)$/;
const ANNOUNCE_MS = 1000;
const ATTEMPTS_PER_LINE = 60;

interface Running {
  close(): Promise<void>;
}

/**
 * Runs a namenode as a spare. When its group has removed it, it stops, deletes its state, and starts again to wait for the
 * next group. Throws StartRefused.
 */
export async function runSpareNamenode<Node extends Running>(
  config: Config,
  env: NamenodeEnv,
  start: (removed: () => void) => Promise<Node>,
): Promise<Node> {
  if (config.get(options.federationRoot) === undefined || config.get(options.store) !== '') {
    throw new StartRefused(`a spare needs ${options.federationRoot.key}, and cannot use ${options.store.key}`);
  }
  let isClosed = false;
  const begin = async (isRemoved: boolean): Promise<Node> => {
    await prepareDirectory(config, env, isRemoved);
    return start(() => {
      if (isClosed) return;
      env.log.info('the group has removed this spare; it deletes its state and waits again');
      current = current.then((node) => node.close()).then(() => begin(true));
      current.catch(env.fatal);
    });
  };
  let current = begin(false);
  const close = async (): Promise<void> => {
    isClosed = true;
    await (await current).close();
  };
  return { ...(await current), close };
}

async function prepareDirectory(config: Config, env: NamenodeEnv, isRemoved: boolean): Promise<void> {
  const lock = new Lifecycle(env.clock, env.log, config.get(options.closeTimeoutMs));
  try {
    const directories = await lockNameDirectories(config, env, lock);
    const paths = directories.map((directory) => join(directory, ASSIGNMENT_FILE));
    if (isRemoved) for (const path of paths) writePrivateFile(path, REMOVED);
    if (!paths.some((path) => readPrivateText(path) === REMOVED)) return;
    for (const directory of directories) {
      await removeMatchingFiles(directory, GROUP_ENTRIES);
      env.disk.syncDirectorySync(directory);
    }
    for (const directory of directories) removeDurably(env.disk, directory, ASSIGNMENT_FILE);
  } finally {
    await lock.close();
  }
}

/**
 * Calls `join` with the group that this spare was assigned to: at once after a restart, or else when the controller
 * assigns one. Throws StartRefused.
 */
export function waitForSpareAssignment(
  config: Config,
  env: NamenodeEnv,
  core: NamenodeCore,
  lifecycle: Lifecycle,
  joinGroup: (assignment: AssignmentProto) => void,
): void {
  const path = join(core.directories.first, ASSIGNMENT_FILE);
  const stored = readPrivateText(path);
  if (stored !== undefined) {
    joinGroup(JSON.parse(stored) as AssignmentProto);
    return;
  }
  if (!core.replicator.mustJoin) {
    throw new StartRefused(
      `${core.directories.first} belongs to a member that is not a spare. Give the spare an empty directory`,
    );
  }
  const stop = new AbortController();
  lifecycle.add('announcements of the spare', () => stop.abort());
  const assigned = (assignment: AssignmentProto | undefined): void => {
    if (assignment === undefined) return;
    writePrivateFile(path, JSON.stringify(assignment));
    core.directories.copyFiles();
    env.log.info('this spare joins a nameservice', {
      nameservice: assignment.nameservice,
      replaces: assignment.replaces,
    });
    joinGroup(assignment);
  };
  announce(config, env, core, stop.signal).then(assigned).catch(env.fatal);
}

/** Announces the spare to the root group until it gets an assignment. Returns undefined if it is stopped. */
async function announce(
  config: Config,
  { clock, random, user, log }: NamenodeEnv,
  { secret, nodeConfig }: NamenodeCore,
  stop: AbortSignal,
): Promise<AssignmentProto | undefined> {
  const links = new FederationRpcLinks({
    clock,
    log,
    user,
    secret,
    identity: new RpcClientIdentity(random.fork('spare')),
  });
  const leaders = new NameserviceLeaderCache(links);
  const configured =
    config.get(options.federationRoot)?.map((address) => memberFromRpcAddress(formatAddress(address))) ?? [];
  let members = configured;
  stop.addEventListener('abort', () => links.close());
  for (let refusals = 0; !stop.aborted; await pause(clock, ANNOUNCE_MS, stop)) {
    const response = await new Promise<AnnounceSpareResponseProto | Failure>((done) =>
      runTask<AnnounceSpareResponseProto | Failure>(
        leaders.call({ name: 'root', members }, 'announceSpare', { name: nodeConfig.node.name }),
        done,
      ),
    );
    if (stop.aborted) break;
    if (isFailure(response)) {
      if (++refusals % ATTEMPTS_PER_LINE === 5)
        log.warn('this spare cannot reach the controller', { reason: response.message });
    } else if (response.assignment === undefined) {
      refusals = 0;
      // Spares may have replaced the configured members.
      members = [...configured, ...response.root.filter(({ rpc }) => !configured.some((each) => each.rpc === rpc))];
    } else {
      links.close();
      return response.assignment;
    }
  }
  return undefined;
}
