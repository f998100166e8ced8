import { chown, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Address, formatAddress } from '@rfs/base/address';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { directoryLockHolder, nodeDisk, replaceFile } from '@rfs/base/disk';
import { isFailure, StartRefused } from '@rfs/base/failure';
import { formatProperties } from '@rfs/base/java-text';
import { ownNameservice } from '@rfs/client/namenodes';
import { hasSubcode } from '@rfs/protocol/exceptions';
import { protocols } from '@rfs/protocol/rpc';
import { type ApacheStorage, apacheStorageLocationsOf, openApacheStorage, seenTxidOf } from './directories.js';
import { type ApacheEnv, callOnNewConnection } from './journal-node.js';
import { JournalQuorumClient } from './quorum.js';
import {
  FENCED_STORAGE_TYPE,
  NAME_NODE_STORAGE_TYPE,
  readVersionFile,
  readVersionFileEntries,
  versionFilePath,
} from './version-file.js';

/**
 * Throws StartRefused while one of Apache's namenodes runs, or may run. Call it before this process locks the name
 * directories: rfs uses the same `in_use.lock`, which then keeps Apache from starting here.
 * @param own the RPC address of this machine's namenode. It is probed too, because a lock file can be deleted.
 */
export async function checkApacheStopped(config: Config, own: Address, env: ApacheEnv): Promise<void> {
  const { directories, journal } = apacheStorageLocationsOf(config);
  for (const path of directories.map((directory) => join(directory, 'in_use.lock'))) {
    const holder = await directoryLockHolder(path);
    if (holder !== undefined) throw new StartRefused(`${path} is locked by ${holder}. Stop that namenode first`);
  }
  const nameservice = ownNameservice(config) ?? '';
  if (config.suffixed(options.namenodeIds, nameservice) === undefined) return checkNobodyListens(own, env);
  for (const { named, status } of await probeNamenodes(config, env)) {
    if (!isFailure(status)) {
      if (status.rfsIsRfs) continue;
      throw new StartRefused(`Apache's namenode ${named} is running and can still write. Stop it and its ZKFC first`);
    }
    // An unreachable namenode is tolerated if there are journal nodes, because fencing them rejects its edits.
    if (hasSubcode(status, 'CONNECTION_REFUSED') || (status.code === 'ConnectException' && journal !== undefined))
      continue;
    throw new StartRefused(
      `Apache's namenode ${named} may still be running: ${status.message}. Stop it. If it is permanently lost, ` +
        `remove it from ${options.namenodeIds.key}.${nameservice}`,
    );
  }
}

/** Throws StartRefused if an rfs namenode responds at an address of the HA configuration. */
export async function checkRfsStopped(config: Config, env: ApacheEnv): Promise<void> {
  for (const { named, status } of await probeNamenodes(config, env)) {
    if (isFailure(status) || !status.rfsIsRfs) continue;
    throw new StartRefused(
      `the rfs namenode ${named} is running, and would serve alongside Apache. ` +
        'Stop all namenodes and journal nodes of rfs, and export on the last leader',
    );
  }
}

/** Asks each namenode of the HA configuration for its state. */
function probeNamenodes(config: Config, env: ApacheEnv) {
  const nameservice = ownNameservice(config) ?? '';
  const probes = (config.suffixed(options.namenodeIds, nameservice) ?? []).flatMap((id) => {
    const address = config.suffixed(options.namenodeRpcAddress, nameservice, id);
    if (address === undefined) return [];
    const named = `${id} at ${formatAddress(address)}`;
    return callOnNewConnection(env, address, protocols.haService, 'getServiceStatus', {}).then((status) => ({
      named,
      status,
    }));
  });
  return Promise.all(probes);
}

/** Without HA, Apache responds to this call with an exception. */
async function checkNobodyListens(address: Address, env: ApacheEnv): Promise<void> {
  if (address.port === 0) return;
  const status = await callOnNewConnection(env, address, protocols.haService, 'getServiceStatus', {});
  if (isFailure(status) && status.code === 'ConnectException') return;
  throw new StartRefused(`a namenode is running at ${formatAddress(address)}. Stop that namenode first`);
}

/**
 * Keeps Apache's namenodes from serving their stale image. Those of this machine, and all that share a directory with
 * it, exit at startup. With journal nodes, no other one can become active. No image and no edits change. It can be
 * repeated. The journal nodes come last, because only an export undoes their fence. So a journal node is fenced only
 * while the directories are. Throws StartRefused if no majority of the journal nodes responds.
 */
export async function fenceApache(storage: ApacheStorage, env: ApacheEnv): Promise<void> {
  for (const directory of storage.directories) await setStorageType(directory, FENCED_STORAGE_TYPE);
  if (storage.journal !== undefined) await new JournalQuorumClient(storage.journal, storage, env).fence();
}

/**
 * True if a directory or a journal node is fenced. Throws StartRefused if no majority of the journal nodes responds.
 */
export async function isFenced(storage: ApacheStorage, env: ApacheEnv): Promise<boolean> {
  if (storage.version.isFenced || storage.journal === undefined) return storage.version.isFenced;
  return new JournalQuorumClient(storage.journal, storage, env).isFenced('majority');
}

/** True if any journal node is fenced. Throws StartRefused unless all of them respond, as `unfenceApache` does. */
export async function isJournalFenced(storage: ApacheStorage, env: ApacheEnv): Promise<boolean> {
  return storage.journal !== undefined && new JournalQuorumClient(storage.journal, storage, env).isFenced('all');
}

/** Throws StartRefused unless all journal nodes respond. */
export async function checkJournalNodesRespond(storage: ApacheStorage, env: ApacheEnv): Promise<void> {
  await isJournalFenced(storage, env);
}

/**
 * Fences a name directory in which an rfs namenode runs, unless it belongs to another cluster. Throws StartRefused if
 * the directory has Apache transactions from after the cutover, which means that the migration was rolled back.
 * @param lastTxid Apache's last transaction before the cutover; undefined for a cluster that was not migrated
 */
export async function fenceIfStale(directory: string, clusterId: string, lastTxid: number | undefined): Promise<void> {
  const version = await readVersionFile(directory);
  if (version?.clusterId !== clusterId || version.isFenced) return;
  const seenTxid = await seenTxidOf(directory);
  if (lastTxid !== undefined && seenTxid <= lastTxid) return setStorageType(directory, FENCED_STORAGE_TYPE);
  throw new StartRefused(
    `this file system was rolled back to Apache HDFS, which has reached transaction ${seenTxid} in ${directory}. ` +
      'rfs would delete the blocks written since the rollback. To migrate again, see ' +
      'docs/migrate/rollback.md',
  );
}

/**
 * Undoes `fenceApache`. Call it when the newest image has all changes. It can be repeated. Throws StartRefused unless
 * all journal nodes respond.
 */
export async function unfenceApache(config: Config, env: ApacheEnv): Promise<void> {
  const storage = await openApacheStorage(config);
  const { journal, images } = storage;
  if (journal !== undefined) await new JournalQuorumClient(journal, storage, env).unfence(images[0]?.txid ?? 0);
  for (const directory of storage.directories) await setStorageType(directory, NAME_NODE_STORAGE_TYPE);
}

async function setStorageType(directory: string, type: string): Promise<void> {
  const entries = await readVersionFileEntries(directory);
  if (entries === undefined || entries.get('storageType') === type) return;
  const path = versionFilePath(directory);
  const before = await stat(path);
  await replaceFile(path, formatProperties(entries.set('storageType', type), 'rfs'));
  // Apache opens the file for writing, also when it only reads it.
  if ((await stat(path)).uid !== before.uid) await chown(path, before.uid, before.gid);
  nodeDisk.syncDirectorySync(dirname(path));
}
