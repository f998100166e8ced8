import type { HadoopSettings, Testbed } from '../disks/index.js';
import { type BenchmarkedSystemName, sleep } from '../peers/index.js';

export const MB = 2 ** 20;
const POLL_MS = 100;

/** A column of the table. */
export interface SystemUnderTest extends BenchmarkedSystemName {
  readonly isApache: boolean;
}

/** One scene on one system. */
export interface ScenarioRun {
  readonly testbed: Testbed;
  readonly system: SystemUnderTest;
  /** They override those of the scene. */
  readonly settings: HadoopSettings;
  /** How long a repair is watched. */
  readonly timeoutSeconds: number;
  /** The length of the blocks on the modelled disks. */
  readonly blockBytes: number;
  /** True if the leader of three namenodes is to be killed during a repair. */
  readonly failsOver: boolean;
  /**
   * Records one round. Rows of different scenes need different titles. An infinite figure means that the timeout has expired.
   * @param limit the best figure that the modelled hardware allows
   */
  record(row: string, figure: number, limit?: number): void;
}

export interface FleetScenario {
  readonly play: (run: ScenarioRun) => Promise<void>;
  /** The best settings that were found for Apache. rfs runs with its defaults. */
  readonly tuning?: HadoopSettings;
  /** True if the scene mostly waits, so that all systems can play it at the same time. */
  readonly isConcurrent?: boolean;
}

/** Settings with which each Apache datanode may run this many copies at a time. */
export function apacheReplicationStreamSettings(streams: number, hardLimit = 2 * streams): HadoopSettings {
  return {
    'dfs.namenode.replication.max-streams': streams,
    'dfs.namenode.replication.max-streams-hard-limit': hardLimit,
    'dfs.namenode.replication.work.multiplier.per.iteration': streams,
    'dfs.namenode.redundancy.interval.seconds': 1,
  };
}

/** The seconds until the condition holds; infinite if that takes longer than `limitSeconds`. */
export async function secondsUntil(condition: () => boolean | Promise<boolean>, limitSeconds: number): Promise<number> {
  const startMs = performance.now();
  const elapsedSeconds = (): number => (performance.now() - startMs) / 1000;
  for (; elapsedSeconds() < limitSeconds; await sleep(POLL_MS)) if (await condition()) return elapsedSeconds();
  return Number.POSITIVE_INFINITY;
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
