import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { pause } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { Lifecycle } from '@rfs/base/lifecycle';
import { RpcClientIdentity } from '@rfs/protocol/rpc';
import { isStateSafeToCopy } from '../consensus/integrity/index.js';
import { JournalCorruption } from '../consensus/journal/index.js';
import { describeAllMembers } from '../consensus/peers/index.js';
import type { DescribeGroupResponseProto } from '../generated/raft.js';
import { openClusterSecret } from './cluster-secret.js';
import type { NamenodeEnv } from './env.js';
import { nodeConfigOf } from './node-config.js';
import { INTEGRITY_HISTORY_FILE, JOURNAL_DIRECTORY_NAME } from './storage/directories/files.js';
import { lockNameDirectories } from './storage/directories/name-directories.js';
import { quarantineDamagedFiles } from './storage/store-check.js';

const RETRY_MS = 500;
const ATTEMPTS_PER_LINE = 60;

interface Running {
  close(): Promise<void>;
}

/**
 * Runs a member, and replaces its journal if that is damaged before its last write. Such a member cannot know what it
 * has promised, so it sets its files aside and joins again under a new Raft id. Rejects with JournalCorruption if no other
 * members are configured.
 * @param start must release all that it has opened if it fails. `isFirst` is false for a later start
 */
export async function withJournalRepair<Node extends Running>(
  config: Config,
  env: NamenodeEnv,
  start: (env: NamenodeEnv, isFirst: boolean) => Promise<Node>,
): Promise<Node> {
  const { contacts } = nodeConfigOf(config);
  if (contacts.length === 0) return start(env, true);
  const stop = new AbortController();
  const begin = async (isFirst: boolean): Promise<Node | undefined> => {
    try {
      return await start({ ...env, fatal }, isFirst);
    } catch (error) {
      if (!(error instanceof JournalCorruption)) throw error;
      await setAsideWhenLed(config, env, error, stop.signal);
      return stop.signal.aborted ? undefined : begin(false);
    }
  };
  const fatal = (error: Error): void => {
    if (!(error instanceof JournalCorruption)) env.fatal(error);
    else if (!stop.signal.aborted) {
      // The start finds the damage again, unless a redundant name directory has an intact journal.
      env.log.error('this member restarts because its journal is damaged', { error });
      current = current.then((node) => node?.close()).then(() => begin(false));
      current.catch(env.fatal);
    }
  };
  let current = begin(true);
  const close = async (): Promise<void> => {
    stop.abort();
    await (await current)?.close();
  };
  return { ...((await current) as Node), close };
}

/** Changes nothing until a namenode with a trusted state leads a quorum without this member. */
async function setAsideWhenLed(
  config: Config,
  env: NamenodeEnv,
  damage: JournalCorruption,
  stop: AbortSignal,
): Promise<void> {
  const { clock, log, user, random, disk } = env;
  const { contacts, node } = nodeConfigOf(config);
  const lock = new Lifecycle(clock, log, config.get(options.closeTimeoutMs));
  try {
    const directories = await lockNameDirectories(config, env, lock);
    const secret = openClusterSecret(config, directories[0] as string, false);
    const caller = { user, secret, clock, identity: new RpcClientIdentity(random.fork('journal repair')) };
    for (let attempt = 0; ; attempt++) {
      if (attempt % ATTEMPTS_PER_LINE === 0)
        log.error('the journal is damaged; waiting for a leader among the other members', {
          contacts,
          reason: damage.message,
        });
      const responses = await describeAllMembers(caller, contacts);
      if (stop.aborted) return;
      if (responses.some(({ response }) => !isFailure(response) && leadsWithout(response, node.name))) break;
      await pause(clock, RETRY_MS, stop);
    }
    for (const directory of directories) {
      // The journal goes last. After a crash in between, the next start finds its damage again.
      const states = disk
        .list(directory)
        .filter((name) => /^(installed-state|state-|store$)/.test(name))
        .sort();
      await quarantineDamagedFiles(env, directory, [...states, JOURNAL_DIRECTORY_NAME, INTEGRITY_HISTORY_FILE]);
    }
  } finally {
    await lock.close();
  }
}

function leadsWithout({ leading, self, members }: DescribeGroupResponseProto, name: string): boolean {
  const voters = members.filter(({ voter }) => voter);
  const others = voters.filter(({ member, reachable }) => reachable && member.name !== name);
  const integrity = members.find(({ member }) => member.id === self)?.integrity;
  const isListed = members.some(({ member }) => member.name === name);
  return (
    leading && isListed && others.length > voters.length / 2 && integrity !== undefined && isStateSafeToCopy(integrity)
  );
}
