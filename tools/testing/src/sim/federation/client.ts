import { isFailure } from '@rfs/base/failure';
import { answerText, isChange, isKept } from '../clients/calls.js';
import { type Open, SimClient } from '../clients/client.js';
import { writeFile } from '../clients/file-jobs.js';
import { ask, type Job } from '../clients/steps.js';
import {
  DIRECTORIES,
  drawReplication,
  type Operation,
  pick,
  SNAPSHOT_NAMES,
  SNAPSHOT_PATHS,
  TOPS,
} from '../clients/workload.js';
import { FIRST_CLIENT_ENDPOINT } from '../world/cluster.js';
import { must } from '../world/failure.js';
import type { Reply, World } from '../world/types.js';
import type { Ledger } from './ledger.js';
import { checkNoDefect } from './links.js';
import { readListing, readSnapshotFile, readStatus, readSummary } from './read-jobs.js';

/** The directories that the operator divides among the groups. */
export const MOUNT_POINTS: readonly string[] = ['/', ...TOPS, ...TOPS, ...DIRECTORIES];
/** The longest pause before an answered call is sent again. Its path may move meanwhile. */
const REPEAT_MS = 2000;
/** One in so many jobs makes a top directory usable again. */
const CLEARS_ONE_IN = 20;
/** In a run with snapshots, one in so many jobs takes a snapshot through its whole life. */
const SNAPSHOTS_ONE_IN = 6;
const OPEN_TO_ALL = { perm: 0o777 };

/** A client that calls any namenode of any group, and whose answers are compared with the ledger. */
export class FederatedClient extends SimClient {
  private readonly ledger: Ledger;
  /** The ledger's index at the last answer. */
  private answeredIndex = 0;

  constructor(world: World, ledger: Ledger, number: number) {
    super(world, number, FIRST_CLIENT_ENDPOINT + number);
    this.ledger = ledger;
  }

  protected override jobFor(wish: Operation): Job {
    const { ledger, random } = this;
    if (random.below(CLEARS_ONE_IN) === 0) return this.clear();
    if (this.world.bounds.snapshots && random.below(SNAPSHOTS_ONE_IN) === 0) return this.snapshot();
    if (wish.type === 'token' || wish.type === 's3Key') return this.fill();
    if (wish.type === 'look back') return readSnapshotFile(this, ledger, wish.path);
    if (wish.type === 'status' && SNAPSHOT_PATHS.includes(wish.path)) return readStatus(ledger, wish.path);
    if (wish.type !== 'status') return super.jobFor(wish);
    const path = pick(random, MOUNT_POINTS);
    return pick(random, [
      () => readStatus(ledger, wish.path),
      () => readStatus(ledger, path),
      () => readListing(ledger, path),
      () => readSummary(ledger, path),
      () => this.fill(),
      () => this.nest(),
      () => this.publish(),
    ])();
  }

  protected override repeat(open: Open): void {
    this.process.setTimer(this.random.below(REPEAT_MS), () => super.repeat(open));
  }

  protected override check({ method, request, serial, first }: Open, { response }: Reply): void {
    const { ledger, number, answeredIndex } = this;
    const text = answerText(method, response);
    const what = (): string =>
      `client ${number}, ${method} ${JSON.stringify(request)}: ${isFailure(response) ? response.message : text}`;
    const { src, fileId = 0 } = request as { src?: string; fileId?: number };
    this.answeredIndex = ledger.index;
    checkNoDefect(response);
    // A publication finds its files by their paths.
    const isById =
      method !== 'rfsPublish' && ledger.model.files.has(fileId) && !ledger.model.retention.everRetained.has(fileId);
    const isMissed = isById && isFailure(response) && response.code === 'FileNotFoundException';
    must(!isMissed, 'one tree', () => `${what()}, although the file exists`);
    if (!isChange(method)) {
      this.reads++;
      return;
    }
    this.changes++;
    if (first !== undefined) {
      must(
        text === first.text || !isKept(method, first.text),
        'retry cache',
        () => `${what()}, and first ${first.text}`,
      );
      return;
    }
    const outcome = ledger.calls.answered(
      { client: number, serial },
      text,
      ledger.hasVerdict(text, src, answeredIndex),
    );
    const isPublished = ledger.added.every(
      ({ epoch, attributesVersion }) => epoch === 0 || attributesVersion >= (outcome?.attributesVersion ?? 0),
    );
    must(isPublished, 'shared attributes', () => `${what()}, before it holds in all groups`);
  }

  /** A file or a narrow mode at the top would keep most other calls from changing anything. */
  private *clear(): Job {
    const src = pick(this.random, TOPS);
    const made = yield* ask('mkdirs', { src, masked: OPEN_TO_ALL, createParent: true });
    if (isFailure(made)) yield* ask('delete', { src, recursive: false });
    else yield* ask('setPermission', { src, permission: OPEN_TO_ALL });
  }

  /**
   * Lets a snapshot keep a file that is deleted, or renamed into another directory. In the end the directory is mostly
   * removed, because it could never move again.
   */
  private *snapshot(): Job {
    const { random, world, ledger } = this;
    const snapshotRoot = pick(random, TOPS);
    const snapshot = { snapshotRoot, snapshotName: 's1' };
    const src = `${snapshotRoot}/b/x`;
    yield* ask('mkdirs', { src: snapshotRoot, masked: OPEN_TO_ALL, createParent: true });
    if (isFailure(yield* ask('allowSnapshot', { snapshotRoot }))) return;
    yield* writeFile(this, src, drawReplication(random, world.bounds), true);
    yield* ask('createSnapshot', snapshot);
    if (random.below(2) === 0) yield* ask('rename', { src, dst: `${pick(random, TOPS)}/kept` });
    yield* ask('delete', { src, recursive: true });
    yield* readSnapshotFile(this, ledger, `${snapshotRoot}/.snapshot/s1/b/x`);
    if (random.below(4) === 0) return;
    for (const snapshotName of SNAPSHOT_NAMES) yield* ask('deleteSnapshot', { snapshotRoot, snapshotName });
    yield* ask('delete', { src: snapshotRoot, recursive: true });
  }

  /** Makes a subtree that needs several pages. */
  private *fill(): Job {
    const { random } = this;
    const top = pick(random, [...TOPS, ...DIRECTORIES]);
    for (let count = 1 + random.below(3); count > 0; count--) {
      const src = `${top}/e${random.below(6)}/f${random.below(3)}`;
      yield* ask('mkdirs', { src, masked: OPEN_TO_ALL, createParent: true });
    }
  }

  /** Renames one of a few directories into another one. Other clients do the opposite at the same time. */
  private *nest(): Job {
    const [src, dst] = [0, 1].map(() => `${pick(this.random, TOPS)}/a`);
    for (const path of [src, dst]) yield* ask('mkdirs', { src: path, masked: OPEN_TO_ALL, createParent: true });
    yield* ask('rename', { src, dst });
  }

  /** Writes a file, and renames it into another directory. */
  private *publish(): Job {
    const { random, world } = this;
    const [from, to] = [0, 1].map(() => pick(random, [...TOPS, ...DIRECTORIES]));
    const [src, dst] = [`${from}/t${this.number}`, `${to}/${pick(random, ['x', 'y'])}`];
    yield* writeFile(this, src, drawReplication(random, world.bounds), true);
    yield* ask('mkdirs', { src: to, masked: OPEN_TO_ALL, createParent: true });
    yield* ask('rename2', { src, dst, overwriteDest: true });
    world.files.add(dst);
  }
}
