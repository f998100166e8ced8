import type { Clock, Timer } from '@rfs/base/env';
import { Failure, isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Span } from '@rfs/base/tracing';
import { failure, hasSubcode } from '@rfs/protocol/exceptions';
import type { ReplySink } from '@rfs/protocol/service';
import type { BlockManager } from '../blocks/index.js';
import {
  type CallerResolver,
  checkRemovalPermission,
  internalCallContext,
  type SubtreeRemovalDeps,
  tokenExpiryOf,
} from '../clients/index.js';
import { peerAddress, type RaftGroup } from '../consensus/replicator/index.js';
import type {
  ExportRequestProto,
  GroupStatusProto,
  IntroductionProto,
  LocateRequestProto,
  LocationProto,
  PrepareRequestProto,
  Refreshed,
  VetoesProto,
} from '../generated/federation.js';
import type { PrepareCommand } from '../generated/mounts.js';
import {
  type EntryPage,
  type EntryRecord,
  type InstallTableCommand,
  Intent,
  type NameserviceMember,
  type PrepareResponse,
} from '../generated/mounts.js';
import type { Caller } from '../namespace/index.js';
import {
  CommandKind,
  checkHashRangeMovable,
  checkMountTableCurrent,
  type Directory,
  FederationState,
  rangerPoliciesOf,
  removedNameserviceRefusal,
  type SubtreeCheck,
  SubtreeSender,
  UNKNOWN_SUBTREE_IMPORT_REFUSAL,
} from '../namespace/index.js';
import type { ForwardedCallHandler } from '../routing/index.js';
import { CommandReplySink, retryOnRowMiss } from '../runtime/index.js';
import type { InodePathFinder } from './calls/index.js';
import {
  checkReplicaDatanodesRegistered,
  type FederatedBalancerBlockListings,
  findLocallyKnownBlocks,
  findStillNeededDatanodes,
} from './datanodes/index.js';
import {
  type FederationRpcHandlers,
  type FederationRpcMethod,
  type FederationRpcRequest,
  type FederationRpcResponse,
  type NameserviceLeaderCache,
  NOT_LEADER_REFUSAL,
} from './links/index.js';
import { federationRecoveryHandlers } from './recovery-handlers.js';

/** The number of entries and blocks in a page. Reading a page and storing it take about 10 ms each. */
export const SUBTREE_TRANSFER_PAGE_ENTRIES = 1000;
/** An export expires after this long without a request from the coordinator. */
const EXPORT_IDLE_MS = 60_000;
/** The intents that need replica locations, and so must wait for block reports. */
const NEEDS_REPORTS: ReadonlySet<Intent> = new Set([
  Intent.EXPORT_RANGE,
  Intent.IMPORT_RANGE,
  Intent.EXPORT_ENTRY,
  Intent.IMPORT_ENTRY,
]);
const SERVED_BY_FOLLOWERS: ReadonlySet<FederationRpcMethod> = new Set([
  'introduce',
  'load',
  'memberStatus',
  'forwardToMember',
  'refresh',
  'backupPage',
  'endBackup',
]);
const DONE = {};

/** Reloads the user groups, the proxy users or the service ACLs. */
export type RefreshAuthSettings = (what: Refreshed, done: (refusal: Failure | undefined) => void) => void;

export interface FederationParticipantDeps extends SubtreeRemovalDeps {
  readonly blocks: BlockManager;
  readonly blockListings: Pick<FederatedBalancerBlockListings, 'listBlocks'>;
  readonly find: InodePathFinder;
  readonly group: RaftGroup;
  readonly callers: CallerResolver;
  readonly clock: Clock;
  readonly forwarded: Pick<ForwardedCallHandler, 'accept'>;
  readonly control: ControllerRpcHandlers;
  readonly backups: BackupHandlers;
  readonly refresh: RefreshAuthSettings;
  readonly leaders: Pick<NameserviceLeaderCache, 'announce'>;
  readonly pageEntries: number;
  /** The name that this nameservice takes when a second one is added. */
  readonly rootName: string;
}

interface RunningExport {
  readonly procedureId: number;
  readonly sender: SubtreeSender;
  last: EntryPage | undefined;
  idle: Timer | undefined;
}

export type ControllerRpcHandlers = Pick<FederationRpcHandlers, 'load' | 'announceSpare' | 'releaseSpare'>;
export type BackupHandlers = Pick<FederationRpcHandlers, 'cutBackup' | 'pinBackup' | 'backupPage' | 'endBackup'>;

/**
 * A nameservice's server side of FederationProtocol: handles the requests of the coordinator and of other nameservices.
 */
export class FederationParticipant {
  /** The number of entries imported by moves and renames since startup. */
  importedEntries = 0;
  private readonly deps: FederationParticipantDeps;
  /**
   * The running exports: at most one for a move and one for a rename. They end when leadership is lost, because their
   * state exists only on this namenode.
   */
  private readonly exports = new Map<'move' | 'rename', RunningExport>();
  private readonly handlers: FederationRpcHandlers;
  private readonly unwatch: () => void;
  /** The epoch in which this namespace was found to be outdated. */
  private outdatedEpoch = 0;

  constructor(deps: FederationParticipantDeps) {
    this.deps = deps;
    this.handlers = { ...this.own, ...federationRecoveryHandlers(deps) };
    this.unwatch = deps.group.watch(() => {
      if (!deps.group.leading) this.endExports(() => true);
    });
  }

  call<M extends FederationRpcMethod>(
    method: M,
    request: FederationRpcRequest<M>,
    sink: ReplySink<FederationRpcResponse<M>>,
    span?: Span,
  ): void {
    if (this.deps.group.leading || SERVED_BY_FOLLOWERS.has(method)) this.handlers[method](request, sink, span);
    else sink.fail(NOT_LEADER_REFUSAL);
  }

  /** The namenodes of this group. */
  get members(): NameserviceMember[] {
    const namenodes = this.deps.group.members.filter(({ role }) => role === 'namenode');
    return namenodes.map((member) => ({
      name: member.name,
      rpc: member.rpc,
      http: member.http,
      peer: peerAddress(member),
    }));
  }

  /**
   * On the root group: handles the status of another nameservice. A status with a later epoch means that this namespace
   * is outdated, unless a newer leader of the root group produced that epoch.
   */
  onGroupStatus(status: GroupStatusProto): void {
    const { group, machine, rootName } = this.deps;
    const refusal = (): Failure | undefined => {
      const federation = machine.federation ?? FederationState.empty(rootName);
      return (machine.federation?.self ?? ROOT_GROUP) === ROOT_GROUP
        ? checkMountTableCurrent(federation, status)
        : undefined;
    };
    if (refusal() === undefined) return;
    group.readIndex({
      readable: () => this.markOutdated(refusal()),
      refused: () => undefined,
    });
  }

  /** If `reason` is set, enters the safe mode that only `rfs federation recover` ends. */
  markOutdated(reason: Failure | undefined): void {
    if (reason === undefined) return;
    this.deps.blocks.safeMode.outdated = reason.message;
    this.outdatedEpoch = this.deps.machine.federation?.epoch ?? 0;
  }

  /** Called after log entries were applied. Only a recovery raises the epoch of an outdated namespace. */
  applied(): void {
    const { machine, blocks } = this.deps;
    if ((machine.federation?.epoch ?? 0) > this.outdatedEpoch) blocks.safeMode.outdated = undefined;
  }

  close(): void {
    this.unwatch();
    this.endExports(() => true);
  }

  private readonly own: Omit<FederationRpcHandlers, keyof ReturnType<typeof federationRecoveryHandlers>> = {
    load: (request, sink) => this.deps.control.load(request, sink),
    announceSpare: (request, sink) => this.deps.control.announceSpare(request, sink),
    releaseSpare: (request, sink) => this.deps.control.releaseSpare(request, sink),
    cutBackup: (request, sink) => this.deps.backups.cutBackup(request, sink),
    pinBackup: (request, sink) => this.deps.backups.pinBackup(request, sink),
    backupPage: (request, sink) => this.deps.backups.backupPage(request, sink),
    endBackup: (request, sink) => this.deps.backups.endBackup(request, sink),
    introduce: (_request, sink) => sendResultOrFailure(sink, this.introduction()),
    forward: (request, sink, span) => {
      if (request.clusterId === this.deps.machine.identity?.clusterId) this.deps.forwarded.accept(request, sink, span);
      else
        sink.fail(
          failure('AccessControlException', `A namenode of cluster ${request.clusterId} has called another cluster`),
        );
    },
    forwardToMember: (request, sink, span) => this.handlers.forward(request, sink, span),
    refresh: ({ what }, sink) => this.deps.refresh(what, (refusal) => sendResultOrFailure(sink, refusal ?? DONE)),
    tokenExpiry: (token, sink) =>
      this.deps.group.readIndex({
        readable: () => this.withRows(() => sink.reply({ expiryMs: tokenExpiryOf(this.deps.machine, token) }), sink),
        refused: () => sink.fail(NOT_LEADER_REFUSAL),
      }),
    locate: (request, sink) =>
      this.deps.group.readIndex({
        readable: () => this.withRows(() => sendResultOrFailure(sink, this.locate(request)), sink),
        refused: () => sink.fail(NOT_LEADER_REFUSAL),
      }),
    listBlocks: (request, sink) => this.deps.blockListings.listBlocks(request, sink),
    findBlocks: (request, sink) => this.veto(sink, () => findLocallyKnownBlocks(this.deps.blocks, request)),
    checkLeaving: (request, sink) => this.veto(sink, () => findStillNeededDatanodes(this.deps.blocks, request)),
    status: (_request, sink) => sink.reply(this.status()),
    memberStatus: (_request, sink) => sink.reply(this.status()),
    announce: (status, sink) => {
      const { machine, leaders } = this.deps;
      if (status.clusterId === machine.identity?.clusterId) {
        if (machine.federation?.table.nameservices.some(({ name, isRemoved }) => isRemoved && name === status.name))
          return sink.fail(removedNameserviceRefusal(status.name));
        this.onGroupStatus(status);
        leaders.announce(status);
      }
      sink.reply(DONE);
    },
    prepare: (request, sink) => this.withRows(() => this.prepare(request, sink), sink),
    installTable: (command, sink) => this.installTable(command, sink),
    installPolicies: (command, sink) =>
      this.deps.proposer.proposeInternal(
        CommandKind.SET_POLICIES,
        command,
        new CommandReplySink(sink, () => this.status()),
      ),
    exportPage: (request, sink) => this.withRows(() => sendResultOrFailure(sink, this.exportPage(request)), sink),
    endExport: ({ procedureId }, sink) => {
      this.endExports((running) => running.procedureId === procedureId);
      sink.reply(DONE);
    },
    importPage: (command, sink) => {
      const { blocks, clock } = this.deps;
      const refusal =
        this.checkReported() ?? checkReplicaDatanodesRegistered(blocks, command.page, clock.monotonicMs());
      if (refusal !== undefined) sink.fail(refusal);
      else {
        this.importedEntries += command.page.entries.length;
        this.deps.proposer.proposeInternal(CommandKind.IMPORT_PAGE, command, new CommandReplySink(sink, () => DONE));
      }
    },
    abortImport: (command, sink) =>
      this.deps.proposer.proposeInternal(CommandKind.ABORT_IMPORT, command, new CommandReplySink(sink, () => DONE)),
  };

  private withRows(work: () => void, sink: { fail(refusal: Failure): void }): void {
    retryOnRowMiss(this.deps.machine.misses, work, sink);
  }

  private introduction(): IntroductionProto | Failure {
    const { federation, identity } = this.deps.machine;
    if (identity === undefined) return failure('StandbyException', 'This namenode has no filesystem yet');
    return {
      ...identity,
      isRoot: (federation?.self ?? ROOT_GROUP) === ROOT_GROUP,
      nameservices: federation?.table.nameservices.map(({ name }) => name) ?? [this.deps.rootName],
      members: this.members,
    };
  }

  status(): GroupStatusProto {
    const { machine, group, blocks } = this.deps;
    const { federation, identity } = machine;
    const participation = federation?.participation;
    const policies = rangerPoliciesOf(machine.tree)?.header;
    return {
      name: participation?.name ?? '',
      clusterId: identity?.clusterId ?? '',
      epoch: federation?.epoch ?? 0,
      attributesVersion: participation?.attributesVersion ?? 0,
      preparedId: participation?.prepared?.command.procedureId,
      importIds: participation?.imports.map(({ procedureId }) => procedureId) ?? [],
      isEvicting: (participation?.evictions.length ?? 0) > 0,
      members: this.members,
      leader: group.members.find(({ id }) => id === group.self)?.name ?? '',
      fileCount: machine.tree.root()?.fileCount ?? 0,
      frozen: participation?.prepared?.frozen ?? [],
      isEpochConfirmed: blocks.safeMode.isEpochConfirmed,
      lacksAddresses: federation?.lacksAddresses,
      lastInodeId: machine.state.lastInodeId,
      policiesDigest: policies?.digest,
      policiesConfirmedMs: policies?.confirmedMs,
      recoveryPointMs: machine.state.recoveryPointMs,
    };
  }

  private installTable(command: InstallTableCommand, sink: ReplySink<GroupStatusProto>): void {
    const { proposer, machine } = this.deps;
    const fail = (refusal: Failure): void => {
      // A recovery may have been applied in the same batch.
      if (hasSubcode(refusal, 'OUTDATED_NAMESERVICE') && machine.federation?.hasMissed(command.table))
        this.markOutdated(refusal);
      sink.fail(refusal);
    };
    const outcome = new CommandReplySink({ reply: () => sink.reply(this.status()), fail }, () => DONE);
    proposer.proposeInternal(CommandKind.INSTALL_TABLE, command, outcome);
  }

  private locate(query: LocateRequestProto): LocationProto | Failure {
    const { machine, find } = this.deps;
    const path = find(query);
    // After startup, the block may simply not be in the block map yet.
    const refusal = path === undefined && query.inodeId === undefined ? this.checkReported() : undefined;
    return refusal ?? { epoch: machine.federation?.epoch ?? 0, path };
  }

  private prepare(
    { command, caller: origin, callerContext }: PrepareRequestProto,
    sink: ReplySink<PrepareResponse>,
  ): void {
    const { proposer, callers } = this.deps;
    const refusal = NEEDS_REPORTS.has(command.intent) || origin !== undefined ? this.checkReported() : undefined;
    if (refusal !== undefined) sink.fail(refusal);
    else if (origin === undefined)
      proposer.proposeInternal(CommandKind.PREPARE, command, new CommandReplySink(sink, asIs));
    else {
      const { user = '', groups, clientMachine = '' } = origin;
      const caller = callers.make(user, groups);
      const run = (admitted: Caller, audited: ReplySink<PrepareResponse>): void =>
        this.prepareFor(admitted, clientMachine, command, audited);
      const { deletion, rename, rename2 } = command;
      const path = (): string => deletion?.path ?? (rename ?? rename2)?.source ?? command.path ?? '';
      const call = { name: deletion === undefined ? 'rename' : 'delete', callerContext, address: clientMachine, path };
      if (callers.gate?.appliesTo(caller)) callers.gate.serve(caller, call, sink, run);
      else run(caller, sink);
    }
  }

  private prepareFor(caller: Caller, address: string, command: PrepareCommand, sink: ReplySink<PrepareResponse>): void {
    const { deletion, rename2 } = command;
    const propose = (subtreeCheck?: SubtreeCheck): void => {
      const checked = {
        ...command,
        deletion: deletion && { ...deletion, subtreeCheck },
        rename2: rename2 && { ...rename2, subtreeCheck },
      };
      const context = internalCallContext(caller.user, address);
      this.deps.proposer.propose(CommandKind.PREPARE, checked, caller, context, new CommandReplySink(sink, asIs));
    };
    const removed = deletion?.recursive ? deletion.path : rename2?.toTrash && rename2.source;
    if (removed) checkRemovalPermission(this.deps, caller, removed, propose, (denied) => sink.fail(denied));
    else propose();
  }

  private exportPage(request: ExportRequestProto): EntryPage | Failure {
    const { machine, clock, pageEntries } = this.deps;
    const { procedureId, page: number, withdrawal } = request;
    const preparedId = machine.federation?.participation.prepared?.command.procedureId;
    if (request.isFrozen && preparedId !== (withdrawal?.procedureId ?? procedureId))
      return UNKNOWN_SUBTREE_IMPORT_REFUSAL;
    const known = [...this.exports.values()].find((each) => each.procedureId === procedureId);
    const running =
      this.checkReported() ?? known ?? (number === 0 ? this.beginExport(request) : UNKNOWN_SUBTREE_IMPORT_REFUSAL);
    if (isFailure(running)) return running;
    running.idle?.cancel();
    running.idle = clock.setTimer(EXPORT_IDLE_MS, () => this.endExports((each) => each === running));
    // A resent page was read earlier, possibly before the freeze, so it cannot count as caught up.
    if (running.last?.number === number) return { ...running.last, isCaughtUp: false };
    if (number !== (running.last?.number ?? -1) + 1) return UNKNOWN_SUBTREE_IMPORT_REFUSAL;
    const { sender } = running;
    const page = withdrawal
      ? sender.withdraw(withdrawal.procedureId, withdrawal.entry, pageEntries)
      : sender.next(pageEntries);
    if (isFailure(page)) {
      this.endExports((each) => each === running);
      return page;
    }
    running.last = page;
    return page;
  }

  private beginExport({ procedureId, range, entry }: ExportRequestProto): RunningExport | Failure {
    const { machine } = this.deps;
    if (range !== undefined) {
      if (!machine.federation?.shared.has(range.directory)) return UNKNOWN_SUBTREE_IMPORT_REFUSAL;
      const refusal = checkHashRangeMovable(machine.tree, machine.tree.byId(range.directory) as Directory, range.range);
      if (refusal !== undefined) return refusal;
    }
    const purpose = range === undefined ? 'rename' : 'move';
    this.endExports((each) => each === this.exports.get(purpose));
    const sender = new SubtreeSender(machine, range ?? (entry as EntryRecord), (block) =>
      this.deps.blocks.pool.hintsOf(block),
    );
    const running = { procedureId, sender, last: undefined, idle: undefined };
    machine.rowWatchers.add(sender.rowWritten);
    this.exports.set(purpose, running);
    return running;
  }

  private endExports(isMeant: (running: RunningExport) => boolean): void {
    for (const [purpose, running] of this.exports) {
      if (!isMeant(running)) continue;
      running.idle?.cancel();
      this.deps.machine.rowWatchers.delete(running.sender.rowWritten);
      this.exports.delete(purpose);
    }
  }

  private veto(sink: ReplySink<VetoesProto>, positions: () => number[]): void {
    const { group, machine } = this.deps;
    group.readIndex({
      readable: () =>
        sendResultOrFailure(
          sink,
          this.checkReported() ?? { epoch: machine.federation?.epoch ?? 0, positions: positions() },
        ),
      refused: () => sink.fail(NOT_LEADER_REFUSAL),
    });
  }

  private checkReported(): Failure | undefined {
    const { machine, checkStartup } = this.deps;
    return checkStartup(() => `The nameservice ${machine.federation?.participation.name} cannot work with others yet`);
  }
}

/** Sends a response or an error. */
export function sendResultOrFailure<Response>(sink: ReplySink<Response>, result: Response | Failure): void {
  if (result instanceof Failure) sink.fail(result);
  else sink.reply(result);
}

function asIs(prepared: PrepareResponse): PrepareResponse {
  return prepared;
}
