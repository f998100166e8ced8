import { type Failure, isFailure } from '@rfs/base/failure';
import type { StepTimer } from '@rfs/base/slow-operations';
import { isStriped, isStripedId } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import type { BlockRef } from '../../blocks/index.js';
import {
  type BlockAtOffset,
  type Caller,
  CommandKind,
  checkSuperuser,
  type FileForWriting,
  type FileOpenedForAppend,
  getFileBlocks,
  INTERNAL_CALLER,
} from '../../namespace/index.js';
import { CommandReplySink } from '../../runtime/index.js';
import type { CallDeclaration, CallDeclarations } from '../call-declaration.js';
import type { LeaseManager } from '../leases/lease-manager.js';
import type { LeaseTable } from '../leases/lease-table.js';
import type { PerUserOpenFileLimiter } from '../leases/open-file-limit.js';
import { toFileStatusProto } from '../proto-conversion/statuses.js';
import { fileForWriting, toLoggedBlock, toStorageRef } from './block-command-inputs.js';
import { allocatedBlockMessage, type BlockWriteDeps } from './blocks.js';

export interface ReopenFileDeps extends BlockWriteDeps {
  readonly leases: LeaseTable;
  readonly openFileLimit: PerUserOpenFileLimiter;
  readonly leaseManager: LeaseManager;
}

/** The storages known to store the block, in the form that the log needs. */
function sources(deps: ReopenFileDeps, block: BlockRef | undefined) {
  if (block === undefined) return [];
  return (deps.blocks.locations(block.id, undefined)?.storages ?? []).map(toStorageRef);
}

/**
 * BlockManager.isSufficientlyReplicated: the block has the minimum number of replicas, or one on each datanode if there
 * are fewer.
 */
function isSufficient(deps: ReopenFileDeps, block: BlockRef): boolean {
  // An empty block group has no internal blocks.
  if (isStripedId(block.id) && block.lengthBytes === 0) return true;
  const { datanodes } = deps.blocks;
  return deps.blocks.liveReplicas(block.id) >= Math.min(deps.machine.limits.minReplication, datanodes.liveCount);
}

/** Waits briefly for the replicas of a file that was just closed. One that is reported later would be left out and become stale. */
function afterLastReports(
  { blocks, waits }: ReopenFileDeps,
  file: FileForWriting | undefined,
  timer: StepTimer | undefined,
  resume: (action: () => void) => void,
  propose: () => void,
): void {
  if (file?.last === undefined || isStriped(file.redundancy)) propose();
  else
    waits.untilReplicas(file.last, Math.min(file.redundancy, blocks.datanodes.liveCount), () => resume(propose), timer);
}

/** FSNamesystem.truncate */
function checkLength(newLength: number): Failure | undefined {
  if (newLength >= 0) return undefined;
  return failure('HadoopIllegalArgumentException', `Cannot truncate to a negative file size: ${newLength}.`);
}

/**
 * The block that contains the byte before `length`. The caller's permissions are checked when the command is applied.
 */
function blockAt(deps: ReopenFileDeps, path: string, length: number): BlockAtOffset | undefined {
  if (length <= 0) return undefined;
  const found = getFileBlocks(deps.machine.tree, INTERNAL_CALLER, path, length - 1, 1);
  return isFailure(found) ? undefined : found.blocks[0];
}

/** What the recovery of a closed file needs, if its last block has only replicas that are newer than the namespace. */
function adoptionFacts({ blocks }: ReopenFileDeps, caller: Caller, path: string, file: FileForWriting | undefined) {
  const denied = checkSuperuser(caller, 'adoptReplicas');
  if (denied !== undefined) return denied;
  const newer = file?.last && blocks.newerReplicas(file.last.id);
  if (newer !== undefined) return { adopted: toLoggedBlock(newer), reported: newer.storages.map(toStorageRef) };
  return failure(
    'IOException',
    `${path} is not a closed file whose last block has only newer replicas. If an earlier block has only newer ` +
      'replicas and all later blocks are lost, first truncate the file at the end of that block',
  );
}

/** A call that recovers a file. `adopt` selects the replicas that replace its last block. */
function leaseRecovery(adopt?: typeof adoptionFacts) {
  return {
    route: 'CHANGE',
    target: ({ src }) => ({ path: src, reach: 'ENTRY' }),
    audit: 'NONE',
    handler: (deps, request, context, caller, sink) => {
      const { src, clientName, rfsHolder: holder } = request;
      const refusal = deps.checkStartup(() => `Cannot recover the lease of ${src}`, {
        context,
        kind: CommandKind.RELEASE_LEASE,
      });
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      const file = fileForWriting(deps, caller, src, 0);
      const adoption = adopt?.(deps, caller, src, file) ?? {};
      if (isFailure(adoption)) {
        sink.fail(adoption);
        return;
      }
      const facts = { ...deps.leaseManager.releaseFacts(file), ...adoption };
      const command = { ...facts, path: src, holder, newHolder: clientName };
      const respond = (result: boolean) => ({ result });
      deps.proposer.propose(CommandKind.RELEASE_LEASE, command, caller, context, new CommandReplySink(sink, respond));
    },
  } satisfies CallDeclaration<'recoverLease', ReopenFileDeps>;
}

/** Calls that open a closed file again, or close a file whose writer is gone. */
export const reopenAndRecoverLeaseCalls = {
  append: {
    route: 'AT_MOST_ONCE',
    target: ({ src }) => ({ path: src, reach: 'ENTRY' }),
    audit: { command: 'append', source: ({ src }) => src },
    handler: (deps, request, context, caller, sink, resume) => {
      const { src, clientName } = request;
      // A retry waits too, because its response needs the datanodes of the last block.
      const refusal =
        deps.checkStartup(() => `Cannot append to file${src}`) ?? deps.openFileLimit.admit(context, clientName);
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      deps.leases.renew(clientName, deps.clock.monotonicMs());
      const file = fileForWriting(deps, caller, src, 0);
      const last = file?.last;
      const propose = (): void => {
        const command = {
          path: src,
          clientName,
          flags: request.flag ?? 0,
          expiredHolder: deps.leaseManager.expiredHolder(src, caller),
          storages: sources(deps, last),
          lastBlock: last && toLoggedBlock(last),
          sufficientlyReplicated: last !== undefined && isSufficient(deps, last),
        };
        const respond = (appended: FileOpenedForAppend) => ({
          block: appended.lastBlock && allocatedBlockMessage(deps, context, appended.lastBlock),
          stat: toFileStatusProto(appended.status),
          rfsChecksHolder: true,
        });
        deps.proposer.propose(CommandKind.APPEND, command, caller, context, new CommandReplySink(sink, respond));
      };
      afterLastReports(deps, file, context.timer, resume, propose);
    },
  },
  truncate: {
    route: 'CHANGE',
    target: ({ src }) => ({ path: src, reach: 'ENTRY' }),
    audit: { command: 'truncate', source: ({ src }) => src, shown: 'SOURCE' },
    handler: (deps, request, context, caller, sink, resume) => {
      const { src, newLength, clientName } = request;
      const refusal =
        deps.checkStartup(() => `Cannot truncate for ${src}`, { context, kind: CommandKind.TRUNCATE }) ??
        checkLength(newLength);
      if (refusal !== undefined) {
        sink.fail(refusal);
        return;
      }
      afterLastReports(deps, fileForWriting(deps, caller, src, 0), context.timer, resume, () => {
        const cut = blockAt(deps, src, newLength);
        const command = {
          path: src,
          newLengthBytes: newLength,
          clientName,
          expiredHolder: deps.leaseManager.expiredHolder(src, caller),
          storages: sources(deps, cut),
          block: cut && toLoggedBlock(cut),
        };
        const respond = (result: boolean) => ({ result });
        deps.leases.renew(clientName, deps.clock.monotonicMs());
        deps.proposer.propose(CommandKind.TRUNCATE, command, caller, context, new CommandReplySink(sink, respond));
      });
    },
  },
  recoverLease: leaseRecovery(),
  rfsAdoptReplicas: leaseRecovery(adoptionFacts),
} satisfies CallDeclarations<ReopenFileDeps>;
