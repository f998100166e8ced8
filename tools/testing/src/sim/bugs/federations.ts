import { type FederationCoordinator, type FederationRpcMethod, Intent } from '@rfs/namenode/federation';
import {
  type CommandKind,
  type CommandMessage,
  type FederationState,
  RETRY_CACHE_EXPIRY_MS,
  type ReplicaRef,
  splitPath,
  WRONG_NAMESERVICE_REFUSAL,
} from '@rfs/namenode/namespace';
import { isMutatingMethod } from '../clients/calls.js';
import { blockComponentOf } from '../members/internals.js';
import type { SimMember } from '../world/types.js';

type Install = CommandMessage<typeof CommandKind.INSTALL_TABLE>;
type Prepare = CommandMessage<typeof CommandKind.PREPARE>;
type Decision = Install['table']['nameservices'][number]['decision'];

/** The `partEpoch` with which a group is asked for its answer to an earlier attempt. */
const ANY_EPOCH = 0;
const OLD_TABLE_MS = 5000;

/** A namenode renews its mount table only now and then. It looks for a path in its own tree if the old table says so. */
export function staleMountTableBug({ running }: SimMember): void {
  const service = running?.server?.services.calls.rpc;
  if (running === undefined || service === undefined) return;
  const { machine, process } = running;
  let old = machine.federation;
  const renew = (): void => {
    old = machine.federation;
    process.setTimer(OLD_TABLE_MS, renew);
  };
  renew();
  const call = service.call.bind(service);
  service.call = (method, request, context, sink) => {
    const path = method === 'getFileInfo' ? splitPath((request as { src: string }).src) : [];
    const owns = (federation: FederationState | undefined): boolean => federation?.ownerOf(path) === federation?.self;
    if (path.length > 0 && owns(old) && !owns(machine.federation)) sink.reply({} as never);
    else call(method, request, context, sink);
  };
}

/** A group that has given entries away does not look into its retry cache for calls about them. */
export function skipRetryCacheAfterMoveBug({ running }: SimMember): void {
  const router = running?.server?.services.routing.router;
  if (router === undefined) return;
  const admit = router.admit.bind(router);
  router.admit = (method, request, context, sink, ...rest) => {
    if (context.partEpoch === ANY_EPOCH && isMutatingMethod(method)) sink.fail(WRONG_NAMESERVICE_REFUSAL);
    else admit(method, request, context, sink, ...rest);
  };
}

/** A namenode compares the time of an export, by the clock of its leader, with its own wall clock. */
export function compareExportTimeAcrossClocksBug(member: SimMember): void {
  const { running, world } = member;
  const service = running?.server?.services.federation.router;
  if (running === undefined || service === undefined) return;
  const { formerOwners } = (service as unknown as { deps: { formerOwners: { of(table: unknown): number[] } } }).deps;
  const of = formerOwners.of.bind(formerOwners);
  const aheadMs = (): number => running.process.nowMs() - (world.leader()?.running?.process.nowMs() ?? 0);
  formerOwners.of = (table) => (aheadMs() > RETRY_CACHE_EXPIRY_MS ? [] : of(table));
}

/** A leader answers its part of a scan, whichever owners the sender has assumed. */
export function skipScanOwnerCheckBug({ running }: SimMember): void {
  const gatherer = running?.server?.services.federation.gatherer;
  if (gatherer === undefined) return;
  const checkPart = gatherer.checkPart.bind(gatherer);
  gatherer.checkPart = () => checkPart(undefined);
}

/** The leader of the root group has one nameservice after the other pin its state for a backup, and lets procedures go on. */
export function uncoordinatedBackupBug({ running }: SimMember): void {
  const federation = running?.server?.services.federation;
  if (federation === undefined) return;
  const { handlers } = federation.backups;
  const { cutBackup } = handlers;
  const pinOneByOne: FederationCoordinator['cutBackup'] = function* (pin) {
    const parts = [];
    for (const number of running?.machine.federation?.numbers ?? [0]) parts.push(yield* pin(number));
    return parts;
  };
  const withBug: typeof cutBackup = (...call) => {
    if (federation.coordinator !== undefined) federation.coordinator.cutBackup = pinOneByOne;
    cutBackup(...call);
  };
  Object.assign(handlers, { cutBackup: withBug });
}

/** A group other than the root group ignores the list of datanodes to decommission, and allows each of them to leave. */
export function ignoreDecommissionListBug({ running, world }: SimMember): void {
  const server = running?.server;
  if (server === undefined || world.place?.joinsAs === undefined) return;
  server.hosts.apply = () => {};
  server.blocks.pool.allowsLeaving = () => true;
}

/**
 * A namenode takes the locations that came with a block for confirmed, and tells no datanode that it owns the block. That matters
 * only if a replica is deleted during the move, so the hints name one too many.
 */
export function trustLocationHintsBug(member: SimMember): void {
  skipChecks(member, 'request');
  outdateHints(member, (hints, absent) => [...hints, ...absent.slice(0, 1)]);
}

/**
 * A former owner does not tell the datanodes that it no longer has a block. That matters only if a replica is added during the
 * move, so the hints lack one.
 */
export function neverDisownReplicasBug(member: SimMember): void {
  skipChecks(member, 'release');
  outdateHints(member, (hints) => (hints.length > 1 ? hints.slice(1) : hints));
}

function skipChecks({ running }: SimMember, kind: 'request' | 'release'): void {
  const blocks = running?.server?.blocks;
  if (blocks !== undefined) blockComponentOf<Record<string, () => void>>(blocks, 'checks')[kind] = () => {};
}

/** This alone is no bug. `change` also gets hints for the datanodes that have no replica. */
function outdateHints(
  { running }: SimMember,
  change: (hints: ReplicaRef[], absent: ReplicaRef[]) => ReplicaRef[],
): void {
  if (running?.server === undefined) return;
  const { pool, datanodes } = running.server.blocks;
  const hintsOf = pool.hintsOf.bind(pool);
  pool.hintsOf = (block) => {
    const hints = hintsOf(block);
    const [first] = hints;
    if (first === undefined || first.progress !== undefined) return hints;
    const absent = [...datanodes.all()]
      .filter(({ uuid }) => !hints.some(({ storage }) => storage.datanodeUuid === uuid))
      .flatMap(({ uuid, storages }) => storages.map(({ id }) => ({ datanodeUuid: uuid, storageId: id })));
    return change(
      hints,
      absent.map((storage) => ({ ...first, storage })),
    );
  };
}

/** A leader claims every replica that is reported to it. */
export function claimAnyReplicaBug({ running }: SimMember): void {
  const pool = running?.server?.blocks.pool;
  if (pool === undefined) return;
  const ownership = pool.ownership.bind(pool);
  pool.ownership = () => {
    const response = ownership() as unknown as { owned: { add(id: number): void }; disowned: unknown } | undefined;
    if (response !== undefined) response.disowned = { add: (id: number) => response.owned.add(id), all: () => [] };
    return response as never;
  };
}

/** The source of a rename purges its entry as soon as it thaws, even if the rename was aborted. */
export function purgeAbortedRenameSourceBug(member: SimMember): void {
  misreadDecisions(member, ({ procedureId }, { table }) => ({ procedureId, epoch: table.epoch }));
}

/** With the old form of rename, the source takes the decision for an abort. It keeps the entry that the destination has taken. */
export function keepRenameSourceBug(member: SimMember): void {
  misreadDecisions(member, ({ rename }, _install, decision) => (rename === undefined ? decision : undefined));
}

/** While the member's group is the prepared source of a rename, `misread` gives it another decision than the table has. */
function misreadDecisions(
  { running }: SimMember,
  misread: (prepared: Prepare, install: Install, decision: Decision) => Decision,
): void {
  const participant = running?.server?.services.federation.participant;
  if (running === undefined || participant === undefined) return;
  const call = participant.call.bind(participant);
  const changed = (method: FederationRpcMethod, request: unknown): unknown => {
    const { participation, self } = running.machine.federation ?? {};
    const prepared = participation?.prepared?.command;
    const install = request as Install;
    if (method !== 'installTable' || prepared?.intent !== Intent.EXPORT_ENTRY) return request;
    const nameservices = install.table.nameservices.map((each, number) =>
      number === self ? { ...each, decision: misread(prepared, install, each.decision) } : each,
    );
    return install.table.epoch > prepared.epoch ? { ...install, table: { ...install.table, nameservices } } : request;
  };
  participant.call = (method, request, ...rest) => call(method, changed(method, request) as never, ...rest);
}
