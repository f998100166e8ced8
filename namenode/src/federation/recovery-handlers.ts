import type { BlockId, InodeId } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import type { BlockManager } from '../blocks/index.js';
import type { FoundInode, ListedInode } from '../generated/federation.js';
import type { InstallTableCommand } from '../generated/mounts.js';
import {
  CommandKind,
  FederationState,
  federationWideAttributes,
  readInodePage,
  type StateMachine,
} from '../namespace/index.js';
import { CommandReplySink, type Proposer, retryOnRowMiss } from '../runtime/index.js';
import type { InodePathFinder } from './calls/index.js';
import type { FederationRpcHandlers } from './links/index.js';

interface RecoveryHandlerDeps {
  readonly machine: StateMachine;
  readonly blocks: Pick<BlockManager, 'pool'>;
  readonly proposer: Proposer;
  readonly find: InodePathFinder;
  readonly pageEntries: number;
}

const LOADING = failure('RetriableException', 'A namenode is still loading its block map');

/** A leader's handlers for `rfs federation recover` and `remove`. All of them work in safe mode. */
export function federationRecoveryHandlers(
  deps: RecoveryHandlerDeps,
): Pick<FederationRpcHandlers, 'countRetained' | 'mountTable' | 'inodePage' | 'findInodes' | 'recover'> {
  const { machine, blocks, proposer, pageEntries } = deps;
  return {
    countRetained: (_request, sink) =>
      retryOnRowMiss(machine.misses, () => sink.reply({ count: machine.tree.retainedRoot()?.childCount ?? 0 }), sink),
    mountTable: (_request, sink) => retryOnRowMiss(machine.misses, () => sink.reply(tableOf(machine)), sink),
    inodePage: ({ from }, sink) =>
      retryOnRowMiss(machine.misses, () => sink.reply(readInodePage(machine.tree, from, pageEntries)), sink),
    findInodes: ({ inodes }, sink) => {
      if (!blocks.pool.hasAllBlocks) sink.fail(LOADING);
      else
        retryOnRowMiss(machine.misses, () => sink.reply({ found: inodes.flatMap((each) => lookUp(deps, each)) }), sink);
    },
    recover: (command, sink) =>
      proposer.proposeInternal(CommandKind.RECOVER, command, new CommandReplySink(sink, () => ({}))),
  };
}

function tableOf({ tree, federation = FederationState.empty('') }: StateMachine): InstallTableCommand {
  return { table: federation.table, attributes: federationWideAttributes(tree, federation) };
}

/**
 * Looks up an inode by its id or by its block. The block may have moved to another file, or remain only in a snapshot.
 * Two nameservices that both have a block would delete each other's replicas.
 */
function lookUp({ machine, blocks, find }: RecoveryHandlerDeps, { id, blockId }: ListedInode): FoundInode[] {
  const path = find({ inodeId: id }) ?? (blockId === undefined ? undefined : find({ blockId }));
  if (path !== undefined) return [{ id, path }];
  if (machine.tree.byIdOrRetained(id) !== undefined) return [{ id }];
  const hasBlock = blockId !== undefined && blocks.pool.has(blockId as BlockId);
  return hasBlock && machine.hidingOf(id as InodeId) === undefined ? [{ id }] : [];
}
