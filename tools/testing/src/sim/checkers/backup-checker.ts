import { SimulatedDisk } from '@rfs/base/disk';
import type { Random } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { VirtualClock } from '@rfs/base/system';
import { forceNewCluster } from '@rfs/namenode/consensus/replicator';
import { BackupDecoder, type BackupSummary, visitBackupPageRows } from '@rfs/namenode/federation';
import {
  CommandKind,
  checkMountTableCurrent,
  InodeKind,
  LogCommandEncoder,
  pathOf,
  rowValueAfterRestore,
  splitPath,
} from '@rfs/namenode/namespace';
import { runTask, type Task, waitForCallback } from '@rfs/namenode/runtime';
import { MemoryStore, VerifiedStore } from '@rfs/namenode/store';
import { pick } from '../clients/workload.js';
import { assertNoInternalError } from '../federation/links.js';
import { recoverFromOlderBackup } from '../federation/recovery.js';
import { ShadowNamespaceReplica } from '../federation/shadow-replica.js';
import { everyInodeOf, reachableInodesOf } from '../federation/tree-checker.js';
import { SIM_JOURNAL_DIRECTORY, writeJournal } from '../members/bootstrap.js';
import { HashedMemoryStore, UNUSED_ROW_KEY } from '../members/hashed-store.js';
import type { ModelInode } from '../model/model-files.js';
import { assertInvariant } from '../world/invariant.js';
import type { SimWorld, VolatileMemberState } from '../world/types.js';

/** The longest pause between two backups, and between two pieces of one. */
const PAUSE_MS = 3000;
const PIECE_MS = 20;
const NEW_NODE = { name: 'new', role: 'namenode', rpc: 'new:8020', http: 'new:9870' } as const;

/** What was true when a backup began. */
interface Beginning {
  /** By nameservice, the newest entry that any member had applied. */
  readonly indexes: readonly number[];
  readonly fileIds: ReadonlySet<number>;
}

/**
 * Lets any namenode take a backup now and then, under all faults. Each complete one is restored into new stores and journals,
 * beside the running cluster, and must be one tree that has every file which was there all the time. Then one group of the
 * backup before it is recovered among the others.
 */
export class BackupChecker {
  restored = 0;
  private readonly groups: readonly SimWorld[];
  private readonly random: Random;
  private earlier: readonly ShadowNamespaceReplica[] = [];

  /** The root group comes first. */
  constructor(groups: readonly SimWorld[], random: Random) {
    this.groups = groups;
    this.random = random;
    this.next();
  }

  private get root(): SimWorld {
    return this.groups[0]!;
  }

  private next(): void {
    const { root, random } = this;
    root.scheduler.after(random.below(PAUSE_MS), () => {
      if (root.isEnding) return;
      const { running } = pick(random, root.everyMember);
      // A group that has not been added yet is a filesystem of its own.
      const isPart = (running?.machine.federation?.self ?? 0) >= 0;
      if (running?.server !== undefined && isPart) running.process.run(() => this.take(running));
      this.next();
    });
  }

  private take({ server, process }: VolatileMemberState): void {
    const { random } = this;
    const indexes = this.groups.map(({ history }) => history.lastIndex);
    const beginning = { indexes, fileIds: new Set(fileIdsBelow(this.root.history.root)) };
    const pieces: Uint8Array[] = [];
    function* write(piece: Uint8Array): Task<void> {
      pieces.push(piece);
      yield* waitForCallback<void>((done) => process.setTimer(random.below(PIECE_MS), done));
    }
    runTask(server!.services.federation.backups.take(false, write), (result) => {
      assertNoInternalError(result);
      if (!isFailure(result)) this.root.scheduler.after(0, () => this.restore(pieces, beginning));
    });
  }

  private restore(pieces: readonly Uint8Array[], { indexes, fileIds }: Beginning): void {
    const decoder = new BackupDecoder('the backup');
    const pages = pieces.flatMap((piece) => decoder.push(piece));
    const backup = decoder.end();
    const replicas = backup.nameservices.map(({ index }, number) => {
      const [copy, store] = [new VerifiedStore(new HashedMemoryStore()), new MemoryStore()];
      for (const { rows } of pages.filter(({ nameservice }) => nameservice === number)) {
        visitBackupPageRows(rows, (key, value) => {
          copy.write((writer) => writer.put(key, value));
          store.write((writer) => writer.put(key, rowValueAfterRestore(key, value)));
        });
      }
      assertInvariant(
        index >= indexes[number]!,
        'backup',
        () => `group ${number} ends with ${index}, before ${indexes[number]}`,
      );
      if (copy.get(UNUSED_ROW_KEY) === undefined) this.groups[number]!.history.adopted(0, index, copy.engine.rowsHash);
      return this.start(new ShadowNamespaceReplica(number, store), backup);
    });
    const lasting = fileIdsBelow(this.root.history.root).filter((id) => fileIds.has(id));
    checkOneTree(replicas, lasting);
    const old = this.earlier.length > 0 ? pick(this.random, this.earlier) : undefined;
    const mixed = old && recoverFromOlderBackup(old, replicas);
    if (mixed !== undefined) checkOneTree(mixed, []);
    this.earlier = replicas;
    this.restored++;
  }

  /** Applies the journal that a restore writes. */
  private start(replica: ShadowNamespaceReplica, { clusterId, nameservices }: BackupSummary): ShadowNamespaceReplica {
    const { random } = this;
    const { index, term, lastMemberId } = nameservices[replica.number]!;
    const disk = new SimulatedDisk();
    const header = { timeMs: 0, user: '', groups: [], superuser: true, callId: -1 };
    const command = new LogCommandEncoder().encode(CommandKind.SET_SAFE_MODE, header, {
      on: true,
      restore: { backupMs: 0 },
    });
    const checkpoint = { clusterId, index: index as LogIndex, term: term as Term, lastMemberId };
    const options = { disk, directory: SIM_JOURNAL_DIRECTORY, clock: new VirtualClock(), random };
    forceNewCluster(options, { node: NEW_NODE, command, checkpoint }, (result) =>
      assertInvariant(!(result instanceof Error), 'backup', () => `a restore fails: ${result}`),
    );
    disk.runAll();
    const backedUpStamp = replica.machine.state.lastStamp;
    writeJournal(disk.crash(random), random, (journal) => {
      const entries = journal.read(journal.firstIndex, (journal.lastIndex + 1) as LogIndex, Number.POSITIVE_INFINITY);
      for (const entry of entries) replica.apply(entry);
    });
    assertInvariant(
      replica.machine.state.safeMode,
      'backup',
      () => `${replica.name} is not in safe mode after a restore`,
    );
    const { skippedStamps, lastStamp } = replica.machine.state;
    assertInvariant(
      skippedStamps.some(({ after, last }) => after === backedUpStamp && last === lastStamp && last > after),
      'backup',
      () => `${replica.name} would issue the generation stamps after ${backedUpStamp} again`,
    );
    return replica;
  }
}

/** Each file is at its owner and nowhere else, and the root group would accept all others. */
function checkOneTree(replicas: readonly ShadowNamespaceReplica[], lasting: readonly number[]): void {
  const { federation } = replicas[0]!;
  const found = new Map<number, string>();
  for (const replica of replicas) {
    for (const inode of reachableInodesOf(replica).filter(({ kind }) => kind !== InodeKind.DIRECTORY)) {
      const place = `${pathOf(inode)} in ${replica.name}`;
      const owner = federation?.ownerOf(splitPath(pathOf(inode))) ?? 0;
      assertInvariant(owner === replica.number, 'backup', () => `${place} belongs to group ${owner}`);
      assertInvariant(!found.has(inode.id), 'backup', () => `${place} is also ${found.get(inode.id)}`);
      found.set(inode.id, place);
    }
    const refusal = federation && checkMountTableCurrent(federation, replica);
    assertInvariant(refusal === undefined, 'backup', () => `after a restore: ${refusal?.message}`);
  }
  // A file may have been retained at the time of the backup, and undeleted since.
  const ids = new Set<number>(replicas.flatMap(everyInodeOf).map(({ id }) => id));
  for (const id of lasting) assertInvariant(ids.has(id), 'backup', () => `the file with the id ${id} is in no group`);
}

function fileIdsBelow({ id, children }: ModelInode): number[] {
  return children === undefined ? [id] : [...children.values()].flatMap(fileIdsBelow);
}
