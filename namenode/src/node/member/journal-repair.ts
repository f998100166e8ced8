import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { pause } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { Lifecycle } from '@rfs/base/lifecycle';
import { RpcClientIdentity } from '@rfs/protocol/rpc';
import { EMPTY_INTEGRITY_HISTORY, isStateSafeToCopy } from '../../consensus/integrity/index.js';
import { continueJournalAfter, findJournalRemains, JournalCorruption } from '../../consensus/journal/index.js';
import { describeAllMembers, fitsJournalRemains, requestJournalContinuation } from '../../consensus/peers/index.js';
import type { NamenodeEnv } from '../../environment/index.js';
import { type NodeConfig, nodeConfigOf } from '../../environment/index.js';
import type { DescribeGroupResponseProto, JournalContinuationProto } from '../../generated/raft.js';
import {
  IntegrityHistoryFile,
  JOURNAL_DIRECTORY_NAME,
  lockNameDirectories,
  nameDirectoriesOf,
  openClusterSecret,
  quarantineDamagedFiles,
  writeIntegrityHistory,
} from '../../storage/index.js';

const RETRY_MS = 500;
const ATTEMPTS_PER_LINE = 60;

/**
 * Starts a member, and replaces its journal if a part that it needs is damaged. Such a member cannot know what it has
 * promised, so it sets its files aside and joins again under a new Raft id. While no namenode can admit it, a namenode continues its
 * journal instead. Rejects with JournalCorruption if it knows no other members.
 * @param start must release all that it has opened if it fails
 */
export async function withJournalRepair<Node>(
  config: Config,
  env: NamenodeEnv,
  start: (nodeConfig: NodeConfig, isRejoining: boolean) => Promise<Node>,
): Promise<Node> {
  const configured = nodeConfigOf(config);
  const history = new IntegrityHistoryFile(nameDirectoriesOf(config)[0] as string, env.log);
  const { contacts: remembered = [], isRejoining = false } = history.current;
  const contacts = [...new Set([...configured.contacts, ...remembered])];
  const inGroup = { ...configured, contacts, isAlone: false };
  try {
    return await start(isRejoining ? inGroup : configured, isRejoining);
  } catch (error) {
    if (!(error instanceof JournalCorruption) || contacts.length === 0) throw error;
    return start(inGroup, (await repairWhenLed(config, env, inGroup, error)) === 'set aside' || isRejoining);
  }
}

/** Changes nothing until a namenode with a trusted state leads a quorum without this member, or a leader offers a continuation. */
async function repairWhenLed(
  config: Config,
  env: NamenodeEnv,
  { contacts, node }: NodeConfig,
  damage: JournalCorruption,
): Promise<'set aside' | 'continued'> {
  const { clock, log, user, random, disk } = env;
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
      if (responses.some(({ response }) => !isFailure(response) && leadsWithout(response, node.name))) break;
      const leader = responses.find(({ response }) => !isFailure(response) && response.leader === response.self);
      // Of several name directories, a start uses only one whose journal has no damage.
      if (leader !== undefined && directories.length === 1) {
        const offer = await requestJournalContinuation(caller, leader.address, node.name);
        if (!isFailure(offer) && (await continueJournal(env, directories[0] as string, offer))) return 'continued';
      }
      await pause(clock, RETRY_MS);
    }
    // Without this record, a node whose configuration names no other members would create a new file system.
    writeIntegrityHistory(directories[0] as string, { ...EMPTY_INTEGRITY_HISTORY, contacts, isRejoining: true });
    for (const directory of directories) {
      // The journal goes last. After a crash in between, the next start finds its damage again.
      const states = disk
        .list(directory)
        .filter((name) => /^(installed-state|state-|store$)/.test(name))
        .sort();
      await quarantineDamagedFiles(env, directory, [...states, JOURNAL_DIRECTORY_NAME]);
    }
    return 'set aside';
  } finally {
    await lock.close();
  }
}

/** Returns false, without a change, if the offer does not fit the journal. */
async function continueJournal(
  { disk, random, log }: NamenodeEnv,
  nameDirectory: string,
  offer: JournalContinuationProto,
): Promise<boolean> {
  const directory = join(nameDirectory, JOURNAL_DIRECTORY_NAME);
  const remains = findJournalRemains(disk, directory);
  if (!fitsJournalRemains(offer, remains)) return false;
  log.warn('continuing the damaged journal after an entry that the other members have committed', {
    index: offer.index,
  });
  const options = { disk, directory, random: random.fork('continuation') };
  await promisify(continueJournalAfter)(options, remains, offer);
  return true;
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
