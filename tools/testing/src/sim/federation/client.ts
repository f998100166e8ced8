import { isFailure } from '@rfs/base/failure';
import { formatCallResponse, isMutatingMethod, needsRetryCache } from '../clients/calls.js';
import { type PendingClientCall, SimClient } from '../clients/client.js';
import { writeFileJob } from '../clients/file-jobs.js';
import { callNamenode, type SimClientJob } from '../clients/steps.js';
import {
  drawReplication,
  pick,
  SIM_WORKLOAD_DIRECTORIES,
  type SimClientOperation,
  SNAPSHOT_NAMES,
  SNAPSHOT_PATHS,
  TOP_LEVEL_DIRECTORIES,
} from '../clients/workload.js';
import { FIRST_CLIENT_ENDPOINT } from '../world/cluster.js';
import { assertInvariant } from '../world/invariant.js';
import type { SimClientReply, SimWorld } from '../world/types.js';
import type { FederationChangeLedger } from './ledger.js';
import { assertNoInternalError } from './links.js';
import { readAndCheckListing, readAndCheckSnapshotFile, readAndCheckStatus, readAndCheckSummary } from './read-jobs.js';

/** The directories that the operator divides among the groups. */
export const SIM_MOUNT_POINTS: readonly string[] = [
  '/',
  ...TOP_LEVEL_DIRECTORIES,
  ...TOP_LEVEL_DIRECTORIES,
  ...SIM_WORKLOAD_DIRECTORIES,
];
/** The longest pause before an answered call is sent again. Its path may move meanwhile. */
const REPEAT_MS = 2000;
/** One in so many jobs makes a top directory usable again. */
const CLEARS_ONE_IN = 20;
/** In a run with snapshots, one in so many jobs takes a snapshot through its whole life. */
const SNAPSHOTS_ONE_IN = 6;
const OPEN_TO_ALL = { perm: 0o777 };

/** A client that calls any namenode of any group, and whose answers are compared with the ledger. */
export class SimFederatedClient extends SimClient {
  private readonly ledger: FederationChangeLedger;
  /** The ledger's index at the last answer. */
  private answeredIndex = 0;

  constructor(world: SimWorld, ledger: FederationChangeLedger, number: number) {
    super(world, number, FIRST_CLIENT_ENDPOINT + number);
    this.ledger = ledger;
  }

  protected override jobFor(operation: SimClientOperation): SimClientJob {
    const { ledger, random } = this;
    if (random.below(CLEARS_ONE_IN) === 0) return this.clear();
    if (this.world.bounds.snapshots && random.below(SNAPSHOTS_ONE_IN) === 0) return this.snapshot();
    if (operation.type === 'token' || operation.type === 's3Key') return this.fill();
    if (operation.type === 'look back') return readAndCheckSnapshotFile(this, ledger, operation.path);
    if (operation.type === 'status' && SNAPSHOT_PATHS.includes(operation.path))
      return readAndCheckStatus(ledger, operation.path);
    if (operation.type !== 'status') return super.jobFor(operation);
    const path = pick(random, SIM_MOUNT_POINTS);
    return pick(random, [
      () => readAndCheckStatus(ledger, operation.path),
      () => readAndCheckStatus(ledger, path),
      () => readAndCheckListing(ledger, path),
      () => readAndCheckSummary(ledger, path),
      () => this.fill(),
      () => this.nest(),
      () => this.publish(),
    ])();
  }

  protected override repeat(open: PendingClientCall): void {
    this.process.setTimer(this.random.below(REPEAT_MS), () => super.repeat(open));
  }

  protected override check({ method, request, serial, first }: PendingClientCall, { response }: SimClientReply): void {
    const { ledger, number, answeredIndex } = this;
    const text = formatCallResponse(method, response);
    const what = (): string =>
      `client ${number}, ${method} ${JSON.stringify(request)}: ${isFailure(response) ? response.message : text}`;
    const { src, fileId = 0 } = request as { src?: string; fileId?: number };
    this.answeredIndex = ledger.index;
    assertNoInternalError(response);
    // A publication finds its files by their paths.
    const isById =
      method !== 'rfsPublish' && ledger.model.files.has(fileId) && !ledger.model.retention.everRetained.has(fileId);
    const isMissed = isById && isFailure(response) && response.code === 'FileNotFoundException';
    assertInvariant(!isMissed, 'one tree', () => `${what()}, although the file exists`);
    if (!isMutatingMethod(method)) {
      this.reads++;
      return;
    }
    this.changes++;
    if (first !== undefined) {
      assertInvariant(
        text === first.text || !needsRetryCache(method, first.text),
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
    assertInvariant(isPublished, 'shared attributes', () => `${what()}, before it holds in all groups`);
  }

  /** A file or a narrow mode at the top would keep most other calls from changing anything. */
  private *clear(): SimClientJob {
    const src = pick(this.random, TOP_LEVEL_DIRECTORIES);
    const made = yield* callNamenode('mkdirs', { src, masked: OPEN_TO_ALL, createParent: true });
    if (isFailure(made)) yield* callNamenode('delete', { src, recursive: false });
    else yield* callNamenode('setPermission', { src, permission: OPEN_TO_ALL });
  }

  /**
   * Lets a snapshot keep a file that is deleted, or renamed into another directory. In the end the directory is mostly
   * removed, because it could never move again.
   */
  private *snapshot(): SimClientJob {
    const { random, world, ledger } = this;
    const snapshotRoot = pick(random, TOP_LEVEL_DIRECTORIES);
    const snapshot = { snapshotRoot, snapshotName: 's1' };
    const src = `${snapshotRoot}/b/x`;
    yield* callNamenode('mkdirs', { src: snapshotRoot, masked: OPEN_TO_ALL, createParent: true });
    if (isFailure(yield* callNamenode('allowSnapshot', { snapshotRoot }))) return;
    yield* writeFileJob(this, src, drawReplication(random, world.bounds), true);
    yield* callNamenode('createSnapshot', snapshot);
    if (random.below(2) === 0)
      yield* callNamenode('rename', { src, dst: `${pick(random, TOP_LEVEL_DIRECTORIES)}/kept` });
    yield* callNamenode('delete', { src, recursive: true });
    yield* readAndCheckSnapshotFile(this, ledger, `${snapshotRoot}/.snapshot/s1/b/x`);
    if (random.below(4) === 0) return;
    for (const snapshotName of SNAPSHOT_NAMES) yield* callNamenode('deleteSnapshot', { snapshotRoot, snapshotName });
    yield* callNamenode('delete', { src: snapshotRoot, recursive: true });
  }

  /** Makes a subtree that needs several pages. */
  private *fill(): SimClientJob {
    const { random } = this;
    const top = pick(random, [...TOP_LEVEL_DIRECTORIES, ...SIM_WORKLOAD_DIRECTORIES]);
    for (let count = 1 + random.below(3); count > 0; count--) {
      const src = `${top}/e${random.below(6)}/f${random.below(3)}`;
      yield* callNamenode('mkdirs', { src, masked: OPEN_TO_ALL, createParent: true });
    }
  }

  /** Renames one of a few directories into another one. Other clients do the opposite at the same time. */
  private *nest(): SimClientJob {
    const [src, dst] = [0, 1].map(() => `${pick(this.random, TOP_LEVEL_DIRECTORIES)}/a`);
    for (const path of [src, dst])
      yield* callNamenode('mkdirs', { src: path, masked: OPEN_TO_ALL, createParent: true });
    yield* callNamenode('rename', { src, dst });
  }

  /** Writes a file, and renames it into another directory. */
  private *publish(): SimClientJob {
    const { random, world } = this;
    const [from, to] = [0, 1].map(() => pick(random, [...TOP_LEVEL_DIRECTORIES, ...SIM_WORKLOAD_DIRECTORIES]));
    const [src, dst] = [`${from}/t${this.number}`, `${to}/${pick(random, ['x', 'y'])}`];
    yield* writeFileJob(this, src, drawReplication(random, world.bounds), true);
    yield* callNamenode('mkdirs', { src: to, masked: OPEN_TO_ALL, createParent: true });
    yield* callNamenode('rename2', { src, dst, overwriteDest: true });
    world.files.add(dst);
  }
}
