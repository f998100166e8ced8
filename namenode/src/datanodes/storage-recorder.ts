import { catchStoreCorruption } from '@rfs/base/store';
import type { BlockManager, Datanode } from '../blocks/index.js';
import {
  CommandKind,
  type KnownStorage,
  type KnownStorages,
  MAX_KNOWN_STORAGES,
  MAX_STORAGES_PER_COMMAND,
} from '../namespace/index.js';
import type { Proposer } from '../runtime/index.js';

interface StorageRecorderDeps {
  readonly blocks: BlockManager;
  readonly knownStorages: KnownStorages;
  readonly proposer: Proposer;
}

/** A datanode's storages at a time when the table had all of them, or when they were proposed. */
interface Recorded extends Pick<Datanode, 'registration' | 'storages'> {
  readonly removalCount: number;
}

/** Maintains the table of known storages while this node is the leader. */
export class KnownStorageRecorder {
  private readonly deps: StorageRecorderDeps;
  private wasLeading = false;
  /** PERF: these save a heartbeat one lookup for each storage. */
  private readonly confirmed = new WeakMap<Datanode, Recorded>();
  private proposed = new WeakMap<Datanode, Recorded>();
  /** The id after which the search for the storages of decommissioned datanodes continues. */
  private searchedId = '';
  /** What the search has found. They are removed together, because each removal invalidates `confirmed`. */
  private readonly foundIds: string[] = [];

  constructor(deps: StorageRecorderDeps) {
    this.deps = deps;
  }

  /**
   * Records the new storages of a datanode. Called for each heartbeat, so that the log has a storage before the first
   * block that is placed on it. A follower only compares them with the table, so that it has little to do at a failover.
   */
  record(datanode: Datanode): void {
    const { blocks, knownStorages, proposer } = this.deps;
    const { registration } = datanode;
    const { uuid: datanodeUuid, hostName, ipAddr, xferPort } = registration;
    const isCurrent = (row: KnownStorage | undefined): boolean =>
      row?.datanodeUuid === datanodeUuid &&
      row.hostName === hostName &&
      row.ipAddr === ipAddr &&
      row.xferPort === xferPort;
    catchStoreCorruption(() => {
      const storages = datanode.storages.filter((storage) => blocks.evidence.isAvailable(storage));
      const now = { registration, storages, removalCount: knownStorages.removalCount };
      if (isSame(this.confirmed.get(datanode), now) || isSame(this.proposed.get(datanode), now)) return;
      if (storages.every(({ id }) => isCurrent(knownStorages.find(id)))) this.confirmed.set(datanode, now);
      // A full table has more storages than can be available, so it stops fsck without these rows too.
      else if (proposer.leading && knownStorages.count < MAX_KNOWN_STORAGES) {
        const added = storages.map(({ id: storageId }) => ({ storageId, datanodeUuid, hostName, ipAddr, xferPort }));
        this.proposed.set(datanode, now);
        this.propose(added, [], () => this.proposed.delete(datanode));
      }
    });
  }

  /** Called when the role of this node may have changed. A new leader places blocks before the next heartbeats. */
  roleChanged(): void {
    const { blocks, proposer } = this.deps;
    const isNewLeader = proposer.leading && !this.wasLeading;
    this.wasLeading = proposer.leading;
    if (!isNewLeader) return;
    this.proposed = new WeakMap();
    for (const datanode of blocks.datanodes.all()) this.record(datanode);
  }

  /**
   * Removes the storages of decommissioned datanodes that are dead, unless they may hold a missing block. Each call
   * searches the next part of the table. Returns false while the search still needs the block manager's dead datanodes.
   */
  removeDecommissioned(): boolean {
    const { blocks, knownStorages } = this.deps;
    const retired = blocks.datanodeReport('DEAD').filter(({ adminState }) => adminState === 'DECOMMISSIONED');
    if (retired.length === 0 || !blocks.isPopulatingQueues) return true;
    if (!blocks.knowsAllMissingBlocks) return false;
    if (blocks.missingBlocks > 0) return true;
    const uuids = new Set(retired.map(({ uuid }) => uuid));
    const rows = catchStoreCorruption(() => knownStorages.after(this.searchedId, MAX_STORAGES_PER_COMMAND)) ?? [];
    this.searchedId = rows[MAX_STORAGES_PER_COMMAND - 1]?.storageId ?? '';
    const isRetired = (row: KnownStorage | undefined): boolean => row !== undefined && uuids.has(row.datanodeUuid);
    for (const row of rows)
      if (isRetired(row) && this.foundIds.length < MAX_STORAGES_PER_COMMAND) this.foundIds.push(row.storageId);
    if (this.searchedId !== '') return false;
    const removedIds = this.foundIds
      .splice(0)
      .filter((id) => isRetired(catchStoreCorruption(() => knownStorages.find(id))));
    if (removedIds.length > 0) this.propose([], removedIds);
    return true;
  }

  /** After a refusal the table still differs, so the next heartbeat or check proposes the update again. */
  private propose(added: KnownStorage[], removedIds: string[], done = (): unknown => undefined): void {
    const sink = { applied: done, refused: done };
    this.deps.proposer.proposeInternal(CommandKind.UPDATE_KNOWN_STORAGES, { added, removedIds }, sink);
  }
}

function isSame(before: Recorded | undefined, now: Recorded): boolean {
  return (
    before?.registration === now.registration &&
    before.removalCount === now.removalCount &&
    before.storages.length === now.storages.length &&
    before.storages.every((storage, i) => storage === now.storages[i])
  );
}
