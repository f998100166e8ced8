import assert from 'node:assert/strict';
import { seededRandom } from '@rfs/base/system';
import {
  CONTROLLER_USER_NAME,
  exponentialDecayOver,
  PathLoadTracker,
  planHashRangeSplits,
  type SubtreeMoveRequest,
} from '@rfs/namenode/federation';
import { type MountedDirectory, MoveKind, MoveState } from '@rfs/namenode/generated/mounts';
import {
  assignHashRange,
  FederationState,
  findOwningNameservice,
  fullHashRange,
  splitPath,
} from '@rfs/namenode/namespace';
import { RfsAdviceKindProto, type RfsAdviceProto, type RfsNameserviceLoadProto } from '@rfs/protocol/messages';
import { FederationAdvisor } from './advisor.js';
import type { ClusterState, PastSubtreeMove } from './cluster-state.js';
import { adviceToMoveRequest } from './controller.js';
import type { ControllerSettings } from './settings.js';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
const STEP_MS = 20_000;
export const TEST_CONTROLLER_SETTINGS: ControllerSettings = {
  acts: 'always',
  maxCalls: 1000,
  maxEntries: 1_000_000,
  stabilizationWindowMs: MINUTE_MS,
  deadMemberMs: 10 * MINUTE_MS,
};

/** The calls a second by file, at a time. A file whose name ends in `*` stands for 64 files. */
export type SimulatedWorkload = (nowMs: number) => Readonly<Record<string, number>>;

/** The real advisor and popularity in a closed loop: its moves change where a simulated load goes. */
export class ControlLoopSimulation {
  /** All that were asked for. The table keeps only the last 20. */
  readonly moves: (PastSubtreeMove & SubtreeMoveRequest)[] = [];
  /** The paths whose moves fail. */
  readonly failing = new Set<string>();
  /** The entries that each file stands for. */
  fileEntries = 1;
  advisor = new FederationAdvisor();
  advice: RfsAdviceProto[] = [];
  /** False: it only advises. */
  acts = true;
  /** Plants a bug. */
  distort = (clusterState: ClusterState): ClusterState => clusterState;
  private nowMs = 0;
  private federation: FederationState;
  private readonly popularities: PathLoadTracker[];
  private readonly random = seededRandom(1);

  constructor(count: number) {
    const nameservices = Array.from({ length: count }, (_, at) => ({ name: `ns${at + 1}`, members: [] }));
    const directories = [{ id: 1, parent: 0, name: '', ranges: [fullHashRange(0)] }];
    this.federation = new FederationState(
      { epoch: 1, nameservices, directories, moves: [] },
      FederationState.empty('ns1').participation,
    );
    this.popularities = nameservices.map(() => new PathLoadTracker());
  }

  get advisedKinds(): string[] {
    return this.advice.flatMap(
      ({ kind }) => Object.entries(RfsAdviceKindProto).find(([, value]) => value === kind)?.[0] ?? [],
    );
  }

  /** Every rate is off by up to a fifth in each step. Returns the moves that were asked for meanwhile. */
  run(durationMs: number, workload: SimulatedWorkload): ControlLoopSimulation['moves'] {
    const before = this.moves.length;
    for (const endMs = this.nowMs + durationMs; this.nowMs < endMs; this.nowMs += STEP_MS) {
      const { nowMs, federation } = this;
      const loads = this.measure(workload(nowMs));
      const moves = this.moves.slice(-20);
      const clusterState = {
        settings: TEST_CONTROLLER_SETTINGS,
        nowMs,
        federation,
        loads,
        moves,
        advice: this.advice,
        spares: 0,
        expecting: new Set<string>(),
      };
      this.advice = this.advisor.advise(this.distort(clusterState));
      const next = this.advice.find(({ canBeFollowed }) => canBeFollowed);
      if (next !== undefined && this.acts)
        this.move(adviceToMoveRequest(next, CONTROLLER_USER_NAME) as SubtreeMoveRequest);
    }
    return this.moves.slice(before);
  }

  move(request: SubtreeMoveRequest): void {
    const state = this.failing.has(request.path) ? MoveState.FAILED : MoveState.DONE;
    this.moves.push({ ...request, state, endedMs: this.nowMs });
    if (state === MoveState.FAILED) return;
    const { table, participation: part } = this.federation;
    const directories = table.directories.map((directory) => ({ ...directory }));
    let top = directories[0] as MountedDirectory;
    let above = 0;
    for (const name of splitPath(request.path)) {
      const parent = top;
      above = findOwningNameservice(parent.ranges, name);
      top = directories.find((each) => each.parent === parent.id && each.name === name) ?? {
        id: 2 + this.moves.length * 100 + directories.length,
        parent: parent.id,
        name,
        ranges: [fullHashRange(above)],
      };
      if (!directories.includes(top)) directories.push(top);
    }
    top.isAutomatic = request.user === CONTROLLER_USER_NAME;
    if (request.kind === MoveKind.SPREAD) {
      for (const { range } of planHashRangeSplits(top, [...table.nameservices.keys()]))
        top.ranges = assignHashRange(top.ranges, range);
    } else
      top.ranges = [fullHashRange(request.kind === MoveKind.MOVE ? Number(request.nameservice.slice(2)) - 1 : above)];
    this.federation = new FederationState({ ...table, directories }, part);
  }

  /** The sum of the squares of the groups' calls, without noise. */
  imbalance(rates: ReturnType<SimulatedWorkload>): number {
    const calls = this.popularities.map((_, number) =>
      Object.entries(rates).reduce(
        (sum, [path, rate]) => sum + (this.federation.ownerOf(splitPath(path)) === number ? rate : 0),
        0,
      ),
    );
    return calls.reduce((sum, each) => sum + each ** 2, 0);
  }

  /** Throws if a directory was moved again within an hour, or if two moves followed each other within four minutes. */
  assertCalm(): void {
    for (const [at, { path, endedMs = 0 }] of this.moves.entries()) {
      for (const earlier of this.moves.slice(0, at)) {
        const pauseMs = endedMs - (earlier.endedMs ?? 0);
        assert.ok(pauseMs >= (earlier.path === path ? HOUR_MS : 4 * MINUTE_MS), `${path} oscillates`);
      }
    }
  }

  private measure(rates: ReturnType<SimulatedWorkload>): RfsNameserviceLoadProto[] {
    const { federation, popularities } = this;
    const files = Object.entries(rates).flatMap(([path, rate]) => {
      const noisy = rate * (0.8 + this.random.below(400) / 1000);
      const paths = path.endsWith('*') ? Array.from({ length: 64 }, (_, at) => path + at) : [path];
      return paths.map((each) => {
        const components = splitPath(each);
        return { path: each, components, owner: federation.ownerOf(components), rate: noisy / paths.length };
      });
    });
    return popularities.map((popularity, number) => {
      const own = files.filter(({ owner }) => owner === number);
      for (const { components, rate } of own) popularity.record(components, (rate * STEP_MS) / 1000);
      popularity.decay(exponentialDecayOver(STEP_MS, TEST_CONTROLLER_SETTINGS.stabilizationWindowMs / 6));
      const paths = new Set([
        ...popularity.hottest(0.05).map((components) => `/${components.join('/')}`),
        ...own.map(({ components }) => `/${components[0]}`),
      ]);
      const subtrees = [...paths].map((path) => {
        const below = own.filter((file) => file.path.startsWith(`${path}/`)).length;
        const { calls, spreadableCalls } = popularity.at(splitPath(path));
        const entries = below * this.fileEntries;
        const sizes = { calls, entries, spreadableCalls: below < 8 ? 0 : spreadableCalls, spreadableEntries: 0 };
        return { path, isMovable: below > 0, ...sizes };
      });
      const counts = { term: 1, directories: 0, files: own.length * this.fileEntries, blocks: 0, missingBlocks: 0 };
      const facts = { ...counts, areBlocksKnown: true, isInSafeMode: false, changes: 0, members: [] };
      return { name: federation.nameOf(number), calls: popularity.at([]).calls, facts, subtrees };
    });
  }
}
