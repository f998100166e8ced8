import { balancerOptions, clientOptions } from '@rfs/base/config';
import { type Clock, pause, type Random } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { NamenodeConnector } from '@rfs/client/data-movement';
import { exceptionSpecOf } from '@rfs/protocol/exceptions';
import type { ClientConfig } from '../../hadoop/index.js';
import type { Terminal } from '../../terminal/index.js';
import type { BalancerArgs } from './args.js';
import type { BalancerExitStatusName } from './exit-status.js';
import { type DatanodeHostSet, isInHostSet } from './host-args.js';
import {
  BalancerIteration,
  type BalancerIterationEnv,
  type BalancerIterationOptions,
  type BalancerIterationPlan,
  planBalancerIteration,
  planRingPlacementIteration,
} from './iteration.js';
import type { BalancerDatanode, ReplicaMove } from './planner/index.js';
import { BalancerProgressLine } from './progress.js';
import { BALANCER_TABLE_HEADER, type BalancerIterationResult, formatBalancerIterationRow } from './table.js';

/** The datanodes that the user has included or excluded; undefined when they named none. */
export interface BalancerHostFilters {
  readonly included: DatanodeHostSet | undefined;
  readonly excluded: DatanodeHostSet | undefined;
  readonly sources: DatanodeHostSet | undefined;
}

export interface BalancerRunOptions {
  readonly args: BalancerArgs;
  readonly named: BalancerHostFilters;
  readonly config: ClientConfig;
  readonly cluster: NamenodeConnector;
  readonly poolId: string;
  readonly terminal: Terminal;
  readonly clock: Clock;
  readonly random: Random;
  /** Aborted when the user wants to stop. */
  readonly stop: AbortSignal;
}

/**
 * Runs one iteration after another, until the cluster is balanced or no more moves are possible (Balancer.doBalance).
 */
export class Balancer {
  private readonly run: BalancerRunOptions;
  private readonly options: BalancerIterationOptions;
  private movedBytes = 0;
  private movedBlocks = 0;
  private idle = 0;
  private usesRing: boolean | undefined;

  constructor(run: BalancerRunOptions) {
    this.run = run;
    this.options = optionsOf(run);
  }

  async balance(): Promise<BalancerExitStatusName> {
    const { terminal, args: words, config, clock, stop } = this.run;
    const { config: settings } = config;
    const pauseMs =
      2 * settings.get(balancerOptions.heartbeatIntervalMs) + settings.get(balancerOptions.redundancyIntervalMs);
    if (!words.json) terminal.out(BALANCER_TABLE_HEADER);
    for (let iteration = 0; ; iteration++) {
      const result = await this.iterate(iteration);
      if (words.json) terminal.out(`${JSON.stringify({ ...result, namenode: config.defaultFs })}\n`);
      else terminal.out(formatBalancerIterationRow(clock.nowMs(), result, config.defaultFs));
      if (result.status === 'SUCCESS' && !words.json) terminal.out('The cluster is balanced. Exiting...\n');
      if (result.status !== 'IN_PROGRESS') return result.status;
      await pause(clock, pauseMs, stop);
    }
  }

  /** Balancer.runOneIteration */
  private async iterate(iteration: number): Promise<BalancerIterationResult> {
    let bytesLeftToMove = -1;
    let bytesBeingMoved = -1;
    const ended = (status: BalancerExitStatusName): BalancerIterationResult => {
      const { movedBytes: bytesAlreadyMoved, movedBlocks: blocksMoved } = this;
      return { status, iteration, bytesAlreadyMoved, bytesLeftToMove, bytesBeingMoved, blocksMoved };
    };
    const { cluster, args: words, stop } = this.run;
    try {
      const planned = await this.plan();
      bytesLeftToMove = planned.bytesLeft;
      bytesBeingMoved = 0;
      if (stop.aborted) return ended('INTERRUPTED');
      if (bytesLeftToMove === 0) return ended('SUCCESS');
      if (!words.runDuringUpgrade && (await cluster.isUpgrading())) {
        this.printMessage('Balancer exiting as upgrade is not finalized, please finalize the HDFS upgrade first.');
        bytesBeingMoved = -1;
        return ended('UNFINALIZED_UPGRADE');
      }
      bytesBeingMoved = planned.bytesPlanned;
      if (bytesBeingMoved === 0) {
        this.printMessage('No block can be moved. Exiting...');
        return ended('NO_MOVE_BLOCK');
      }
      const movedNow = await this.carryOut(iteration, planned);
      if (stop.aborted) return ended('INTERRUPTED');
      return ended(this.shouldContinue(movedNow) ? 'IN_PROGRESS' : 'NO_MOVE_PROGRESS');
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      this.printMessage(formatBalancerFatalError(error));
      return ended('IO_EXCEPTION');
    }
  }

  private async plan(): Promise<BalancerIterationPlan> {
    const { cluster } = this.run;
    const reports = await cluster.reports();
    if (reports[0] !== undefined) this.usesRing ??= await cluster.usesRing(reports[0].datanodeInfo.id);
    if (!this.usesRing) return planBalancerIteration(reports, this.options, (items) => this.shuffle(items));
    return planRingPlacementIteration(reports, this.options, (node, bytes) => cluster.misplacedOn(node.info.id, bytes));
  }

  private async carryOut(iteration: number, planned: BalancerIterationPlan): Promise<number> {
    const { terminal, clock, args: words, cluster, config, stop, poolId } = this.run;
    const hotBlockMs = words.hotBlockMs || config.config.get(balancerOptions.hotBlockMs);
    const minBlockBytes = config.config.get(balancerOptions.minBlockBytes);
    const replacing = { moveTimeoutMs: config.config.get(balancerOptions.moveTimeoutMs), stop };
    const progress = new BalancerProgressLine(terminal, clock, `iteration ${iteration}`, planned.bytesPlanned);
    let failures = 0;
    let lastFailure = '';
    const env: BalancerIterationEnv = {
      clock,
      blocksOf: (node, type, bytes) => cluster.blocksOf(node.info.id, type, bytes, minBlockBytes, hotBlockMs),
      replace: ({ block: { id: blockId, stamp: generationStamp, bytes: numBytes }, source, proxy, target }) => {
        const nodes = { source: source.node.info, proxy: proxy.info, target: target.node.info };
        const block = { poolId, blockId, generationStamp, numBytes };
        return cluster.replace({ block, ...nodes, storageType: target.type }, replacing);
      },
      stopped: () => stop.aborted,
      moved: ({ block }: ReplicaMove) => {
        this.movedBytes += block.bytes;
        this.movedBlocks++;
        progress.advance(block.bytes);
      },
      failed: (_move, reason) => {
        failures++;
        lastFailure = reason;
      },
    };
    try {
      return await new BalancerIteration(planned, this.options, env).run(planned.sourceNodes);
    } finally {
      progress.end();
      if (failures > 0 && !stop.aborted) terminal.err(`${failures} moves failed. Last error: ${lastFailure}\n`);
    }
  }

  /** NameNodeConnector.shouldContinue */
  private shouldContinue(movedNow: number): boolean {
    const { idleIterations } = this.run.args;
    this.idle = movedNow > 0 ? 0 : this.idle + 1;
    if (idleIterations < 0 || this.idle < Math.max(1, idleIterations)) return true;
    this.printMessage(`No block has been moved for ${this.idle} iterations. Exiting...`);
    return false;
  }

  private printMessage(text: string): void {
    const { terminal, args: words } = this.run;
    if (words.json) terminal.err(`${text}\n`);
    else terminal.out(`${text}\n`);
  }

  private shuffle<T>(items: readonly T[]): T[] {
    const shuffled = [...items];
    for (let at = shuffled.length - 1; at > 0; at--) {
      const other = this.run.random.below(at + 1);
      [shuffled[at], shuffled[other]] = [shuffled[other] as T, shuffled[at] as T];
    }
    return shuffled;
  }
}

/** The message of HDFS's balancer about a fatal exception. */
export function formatBalancerFatalError({ failure, message }: FailureError): string {
  return `${exceptionSpecOf(failure.code).javaClass}: ${message}.  Exiting ...`;
}

function optionsOf({ args: words, named, config: { config } }: BalancerRunOptions): BalancerIterationOptions {
  const o = balancerOptions;
  const { included, excluded, sources } = named;
  return {
    policy: words.policy,
    threshold: words.threshold,
    takesPart: ({ info }: BalancerDatanode) =>
      (info.adminState ?? 0) === 0 &&
      !(excluded !== undefined && isInHostSet(excluded, info.id)) &&
      (included === undefined || isInHostSet(included, info.id)),
    isSource: ({ info }: BalancerDatanode) => sources === undefined || isInHostSet(sources, info.id),
    sortTopNodes: words.sortTopNodes,
    blockBytes: config.get(clientOptions.blockSizeBytes),
    maxMovedBytes: config.get(o.maxMovedBytes),
    perNode: config.get(o.concurrentMoves),
    allMoves: config.get(o.movers),
    listBytes: config.get(o.getBlocksBytes),
    noMoveMs: config.get(o.noMoveMs),
    maxIterationMs: config.get(o.maxIterationMs),
  };
}
