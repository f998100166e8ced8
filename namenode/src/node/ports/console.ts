import { join } from 'node:path';
import { formatAddress } from '@rfs/base/address';
import { httpSchemeOf, isSecure, namenodeOptions as options, settingsOf } from '@rfs/base/config';
import { readText, replaceFile } from '@rfs/base/disk';
import { memoryShare } from '@rfs/base/system';
import {
  checkDatanodeStop,
  Exports,
  findKnown,
  findOpenFiles,
  findProblems,
  findQuotas,
  readAccess,
  readRights,
  readUsage,
} from '../../admin/index.js';
import { EventReader, internalContext } from '../../clients/index.js';
import { describeGroup } from '../../consensus/peers/index.js';
import { checkNotExcluded } from '../../datanodes/index.js';
import { type ConsoleOptions, openConsole } from '../../endpoints/index.js';
import { oldestEvent } from '../../namespace/index.js';
import { openBackupStream } from '../backup/stream.js';
import { defaultStoragePolicy } from '../config.js';
import type { NamenodeCore } from '../core.js';
import { NODE_FILES } from '../storage/directories/files.js';
import { imagesOf } from './image.js';
import type { Namenode } from './namenode.js';

/** Several times what a namenode writes. A longer monitoring.json is damaged, and would only fill the memory. */
const MAX_MONITORING_BYTES = 16 * 1024 ** 2;

/** What the console shares with the other services of the HTTP port. */
type Shared = Required<Pick<ConsoleOptions, 'view' | 'askPeer' | 'nameservices' | 'pages'>>;

/** Connects the console's API to the namenode. */
export function consoleOf(namenode: Namenode, { view, askPeer, nameservices, pages }: Shared) {
  const { config, env, core, running } = namenode;
  return openConsole({
    ...clusterOptions(namenode),
    ...treeOptions(namenode),
    ...exportOptions(namenode),
    openBackup: async (user) => {
      const bytes = await openBackupStream(running.services.federation.backups, isSecure(config));
      env.log.info('a user takes a backup', { user });
      return bytes.on('error', ({ message }) =>
        env.log.warn('the backup of a user has failed', { user, reason: message }),
      );
    },
    isSecure: isSecure(config),
    openImage: imagesOf(namenode),
    misses: core.machine.misses,
    feed: feedOf(namenode),
    monitoringFile: monitoringFileOf(core),
    view,
    askPeer,
    nameservices,
    pages,
    service: running.services.service,
    callers: {
      userPattern: config.get(options.webUserPattern),
      resolve: (identity, operation, done) => running.callers.resolveIdentity(identity, operation, done),
    },
    settings: () => settingsOf(config, options),
    scheme: httpSchemeOf(config),
    replication: config.get(options.replication),
    homePrefix: config.get(options.homePrefix),
    clock: env.clock,
    logger: env.log,
    defer: env.defer,
  });
}

/** The state of namenodes and datanodes, and what an operator can do with them. */
function clusterOptions({ env, core, running, rpc }: Namenode) {
  const { activity, adminStates, federation } = running.services;
  return {
    group: () => describeGroup(core),
    watchGroup: (listener) => core.group.watch(listener),
    activity,
    throttles: () => running.services.routing.callQueue.throttles,
    otherNameservices: () => {
      const { self, table } = core.machine.federation ?? {};
      const others = table?.nameservices.filter(({ isRemoved }, number) => !isRemoved && number !== self) ?? [];
      return others.flatMap(({ members }) => members.map(({ http }) => http));
    },
    orders: core.membershipManager,
    federation: federation.view,
    datanodes: {
      addressesOf: (word) =>
        core.blocks.datanodeReport('ALL').flatMap((each) => (each.isNamed(word) ? [each.name] : [])),
      set: (names, action, who) => adminStates.set(names, action, who),
      checkNotExcluded: (name) => checkNotExcluded(running.hosts, name),
    },
    refresh: {
      groups: () => running.callers.refresh(),
      proxyUsers: () => running.impersonation.refresh(env.reread),
    },
    runBalancer: (threshold, listener) => env.runBalancer(formatAddress(rpc), threshold, listener),
  } satisfies Partial<ConsoleOptions>;
}

/** The long reads of the namespace. */
function treeOptions({ config, env: { clock }, core: { machine, blocks }, running }: Namenode) {
  const { scheduler, scans } = running.services.runtime;
  const staleIntervalMs = config.get(options.staleDatanodeMs);
  return {
    findProblems: (caller, query, done) =>
      findProblems({ machine, blocks, scheduler, clock }, caller, staleIntervalMs, query, done),
    checkDatanodeStop: (names, isPermanent, done) =>
      checkDatanodeStop({ machine, blocks, scheduler }, names, isPermanent, done),
    findKnown: (caller, paths, done) => findKnown({ machine, scans }, caller, paths, done),
    readAccess: (asker, query, done) => readAccess({ machine, scans, callers: running.callers }, asker, query, done),
    readRights: (caller, path, done) => readRights({ machine, scans }, caller, path, done),
    findOpenFiles: (caller, path, done) => findOpenFiles({ machine, scans }, caller, path, done),
    findQuotas: (caller, path, done) => findQuotas({ machine, scans }, caller, path, done),
    readUsage: (caller, question, done) => readUsage({ machine, scans }, caller, question, done),
  } satisfies Partial<ConsoleOptions>;
}

/** Exports of the namespace, and SQL queries on them. */
function exportOptions({ config, core: { state, blocks }, running }: Namenode) {
  const exports = new Exports({
    location: () => state.location,
    whenDurable: (done) => state.store.whenDurable(done),
    blocks,
    scheduler: running.services.runtime.scheduler,
    audit: (denial) => running.callers.gate?.auditDenial('export', denial),
  });
  return {
    startExport: (request, listener) =>
      exports.start({ ...request, defaultPolicy: defaultStoragePolicy(config).id }, listener),
    mergeExports: (merge, parts, listener) => exports.merge(merge, parts, listener),
    querySettings: {
      enabled: config.get(options.queriesEnabled),
      memoryBytes: config.get(options.queryMemoryBytes) ?? memoryShare(1 / 8, 512 << 20, 1 << 30),
      timeoutMs: config.get(options.queryTimeoutMs),
    },
  } satisfies Partial<ConsoleOptions>;
}

function feedOf({ core: { machine }, running }: Namenode): ConsoleOptions['feed'] {
  const { service } = running.services;
  const { events } = running.services.clients;
  return {
    oldest: () => oldestEvent(machine.tree),
    newest: (caller, done) => {
      const reply = (_response: unknown, stateId = machine.appliedIndex): void => done(stateId);
      service.call('msync', {}, internalContext(caller.user), { reply, fail: done });
    },
    open: (question) => new EventReader(events, machine, question),
    watch: (listener) => running.services.watchApplied(listener),
  };
}

function monitoringFileOf({ directories }: NamenodeCore): ConsoleOptions['monitoringFile'] {
  const pathIn = (directory: string): string => join(directory, NODE_FILES.monitoring);
  return {
    read: () => readText(pathIn(directories.first), MAX_MONITORING_BYTES),
    // `copyFiles` would hold the event loop, and this file is large and changes often.
    write: async (text) => {
      for (const directory of directories.working) await replaceFile(pathIn(directory), text);
    },
  };
}
