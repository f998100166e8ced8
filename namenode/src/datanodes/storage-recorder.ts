import { unlessDamaged } from '@rfs/base/store';
import type { BlockManager, Datanode } from '../blocks/index.js';
import {
  CommandKind,
  type KnownStorage,
  type KnownStorages,
  MAX_KNOWN_STORAGES,
  MAX_UPDATED_STORAGES,
} from '../namespace/index.js';
import type { Proposer } from '../runtime/index.js';

interface StorageRecorderDeps {
  readonly blocks: BlockManager;
  readonly knownStorages: KnownStorages;
  readonly proposer: Proposer;
}

/** Maintains the table of known storages while this node is the leader. */
export class StorageRecorder {
  private readonly deps: StorageRecorderDeps;
  private wasLeading = false;

  constructor(deps: StorageRecorderDeps) {
    this.deps = deps;
  }

  /**
   * Records the new storages of a datanode. Called for each heartbeat, so that the log has a storage before the first
   * block that is placed on it.
   */
  record({ storages, registration: { uuid: datanodeUuid, hostName, ipAddr, xferPort } }: Datanode): void {
    const { blocks, knownStorages, proposer } = this.deps;
    if (!proposer.leading) return;
    const isCurrent = (row: KnownStorage | undefined): boolean =>
      row?.datanodeUuid === datanodeUuid &&
      row.hostName === hostName &&
      row.ipAddr === ipAddr &&
      row.xferPort === xferPort;
    unlessDamaged(() => {
      const added = storages
        .filter(({ id }) => !isCurrent(knownStorages.find(id)) && blocks.evidence.stateOf(id) !== 'unavailable')
        .map(({ id: storageId }) => ({ storageId, datanodeUuid, hostName, ipAddr, xferPort }));
      // A full table has more storages than can be available, so it stops fsck without these rows too.
      if (added.length > 0 && knownStorages.count < MAX_KNOWN_STORAGES) this.propose(added, []);
    });
  }

  /** Called when the role of this node may have changed. A new leader places blocks before the next heartbeats. */
  roleChanged(): void {
    const { blocks, proposer } = this.deps;
    const isNewLeader = proposer.leading && !this.wasLeading;
    this.wasLeading = proposer.leading;
    if (isNewLeader) for (const datanode of blocks.datanodes.all()) this.record(datanode);
  }

  /** Removes the storages of decommissioned datanodes that are dead, unless they may hold a missing block. */
  removeDecommissioned(): void {
    const { blocks, knownStorages } = this.deps;
    if (!blocks.knowsAllMissingBlocks || blocks.missingBlocks > 0) return;
    const retired = blocks.datanodeReport('DEAD').filter(({ adminState }) => adminState === 'DECOMMISSIONED');
    if (retired.length === 0) return;
    const uuids = new Set(retired.map(({ uuid }) => uuid));
    const rows = unlessDamaged(() => knownStorages.all().filter(({ datanodeUuid }) => uuids.has(datanodeUuid))) ?? [];
    const removedIds = rows.slice(0, MAX_UPDATED_STORAGES).map(({ storageId }) => storageId);
    if (removedIds.length > 0) this.propose([], removedIds);
  }

  /** After a refusal the table still differs, so the next heartbeat or check proposes the update again. */
  private propose(added: KnownStorage[], removedIds: string[]): void {
    const sink = { applied: () => undefined, refused: () => undefined };
    this.deps.proposer.proposeInternal(CommandKind.UPDATE_KNOWN_STORAGES, { added, removedIds }, sink);
  }
}
