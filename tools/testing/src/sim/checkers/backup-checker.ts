import { SimulatedDisk } from '@rfs/base/disk';
import type { Random } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { VirtualClock } from '@rfs/base/system';
import { forceNewCluster } from '@rfs/namenode/consensus/replicator';
import { BackupDecoder, type BackupSummary, visitRows } from '@rfs/namenode/federation';
import {
  CommandEncoder,
  CommandKind,
  checkNotBehind,
  InodeKind,
  pathOf,
  restoredValue,
  splitPath,
} from '@rfs/namenode/namespace';
import { run, type Task, wait } from '@rfs/namenode/runtime';
import { MemoryStore, VerifiedStore } from '@rfs/namenode/store';
import { pick } from '../clients/workload.js';
import { checkNoDefect } from '../federation/links.js';
import { recoverAmong } from '../federation/recovery.js';
import { ShadowReplica } from '../federation/shadow-replica.js';
import { everyInodeOf, inodesOf } from '../federation/tree-checker.js';
import { JOURNAL_DIRECTORY, writeJournal } from '../members/bootstrap.js';
import { ImageStore, STRAY_KEY } from '../members/image-store.js';
import type { ModelNode } from '../model/model-files.js';
import { must } from '../world/failure.js';
import type { Running, World } from '../world/types.js';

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
  private readonly groups: readonly World[];
  private readonly random: Random;
  private earlier: readonly ShadowReplica[] = [];

  /** The root group comes first. */
  constructor(groups: readonly World[], random: Random) {
    this.groups = groups;
    this.random = random;
    this.next();
  }

  private get root(): World {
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

  private take({ server, process }: Running): void {
    const { random } = this;
    const indexes = this.groups.map(({ history }) => history.lastIndex);
    const beginning = { indexes, fileIds: new Set(fileIdsBelow(this.root.history.root)) };
    const pieces: Uint8Array[] = [];
    function* write(piece: Uint8Array): Task<void> {
      pieces.push(piece);
      yield* wait<void>((done) => process.setTimer(random.below(PIECE_MS), done));
    }
    run(server!.services.federation.backups.take(false, write), (result) => {
      checkNoDefect(result);
      if (!isFailure(result)) this.root.scheduler.after(0, () => this.restore(pieces, beginning));
    });
  }

  private restore(pieces: readonly Uint8Array[], { indexes, fileIds }: Beginning): void {
    const decoder = new BackupDecoder('the backup');
    const pages = pieces.flatMap((piece) => decoder.push(piece));
    const backup = decoder.end();
    const replicas = backup.nameservices.map(({ index }, number) => {
      const [copy, store] = [new VerifiedStore(new ImageStore()), new MemoryStore()];
      for (const { rows } of pages.filter(({ nameservice }) => nameservice === number)) {
        visitRows(rows, (key, value) => {
          copy.write((writer) => writer.put(key, value));
          store.write((writer) => writer.put(key, restoredValue(key, value)));
        });
      }
      must(index >= indexes[number]!, 'backup', () => `group ${number} ends with ${index}, before ${indexes[number]}`);
      if (copy.get(STRAY_KEY) === undefined) this.groups[number]!.history.adopted(0, index, copy.engine.rowsHash);
      return this.start(new ShadowReplica(number, store), backup);
    });
    const lasting = fileIdsBelow(this.root.history.root).filter((id) => fileIds.has(id));
    checkOneTree(replicas, lasting);
    const old = this.earlier.length > 0 ? pick(this.random, this.earlier) : undefined;
    const mixed = old && recoverAmong(old, replicas);
    if (mixed !== undefined) checkOneTree(mixed, []);
    this.earlier = replicas;
    this.restored++;
  }

  /** Applies the journal that a restore writes. */
  private start(replica: ShadowReplica, { clusterId, nameservices }: BackupSummary): ShadowReplica {
    const { random } = this;
    const { index, term, lastMemberId } = nameservices[replica.number]!;
    const disk = new SimulatedDisk();
    const header = { timeMs: 0, user: '', groups: [], superuser: true, callId: -1 };
    const command = new CommandEncoder().encode(CommandKind.SET_SAFE_MODE, header, {
      on: true,
      restore: { backupMs: 0 },
    });
    const checkpoint = { clusterId, index: index as LogIndex, term: term as Term, lastMemberId };
    const options = { disk, directory: JOURNAL_DIRECTORY, clock: new VirtualClock(), random };
    forceNewCluster(options, { node: NEW_NODE, command, checkpoint }, (result) =>
      must(!(result instanceof Error), 'backup', () => `a restore fails: ${result}`),
    );
    disk.runAll();
    const backedUpStamp = replica.machine.state.lastStamp;
    writeJournal(disk.crash(random), random, (journal) => {
      const entries = journal.read(journal.firstIndex, (journal.lastIndex + 1) as LogIndex, Number.POSITIVE_INFINITY);
      for (const entry of entries) replica.apply(entry);
    });
    must(replica.machine.state.safeMode, 'backup', () => `${replica.name} is not in safe mode after a restore`);
    const { skippedStamps, lastStamp } = replica.machine.state;
    must(
      skippedStamps.some(({ after, last }) => after === backedUpStamp && last === lastStamp && last > after),
      'backup',
      () => `${replica.name} would issue the generation stamps after ${backedUpStamp} again`,
    );
    return replica;
  }
}

/** Each file is at its owner and nowhere else, and the root group would accept all others. */
function checkOneTree(replicas: readonly ShadowReplica[], lasting: readonly number[]): void {
  const { federation } = replicas[0]!;
  const found = new Map<number, string>();
  for (const replica of replicas) {
    for (const inode of inodesOf(replica).filter(({ kind }) => kind !== InodeKind.DIRECTORY)) {
      const place = `${pathOf(inode)} in ${replica.name}`;
      const owner = federation?.ownerOf(splitPath(pathOf(inode))) ?? 0;
      must(owner === replica.number, 'backup', () => `${place} belongs to group ${owner}`);
      must(!found.has(inode.id), 'backup', () => `${place} is also ${found.get(inode.id)}`);
      found.set(inode.id, place);
    }
    const refusal = federation && checkNotBehind(federation, replica);
    must(refusal === undefined, 'backup', () => `after a restore: ${refusal?.message}`);
  }
  // A file may have been retained at the time of the backup, and undeleted since.
  const ids = new Set<number>(replicas.flatMap(everyInodeOf).map(({ id }) => id));
  for (const id of lasting) must(ids.has(id), 'backup', () => `the file with the id ${id} is in no group`);
}

function fileIdsBelow({ id, children }: ModelNode): number[] {
  return children === undefined ? [id] : [...children.values()].flatMap(fileIdsBelow);
}
