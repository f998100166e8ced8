import { pause } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { refusalError } from '@rfs/protocol/exceptions';
import { type ExtendedBlockProto, OpWriteBlockProto_BlockConstructionStage as Stage } from '@rfs/protocol/messages';
import { BlockInProgress, formatDatanodeAddress, pipelineTargetsOf } from './block-in-progress.js';
import type { ExcludedNodes } from './excluded-nodes.js';
import { addBlock } from './namenode-calls.js';
import type { StreamerOptions } from './options.js';
import { Pipeline, type PipelineEvents, type PipelineFailure, transferReplica } from './pipeline.js';

/** The pause between attempts to reach a datanode that restarts. */
const RESTART_PAUSE_MS = 4000;
const REPLACEMENT_TRIES = 3;

/** Sets up pipelines for new blocks and appends, and does the pipeline recovery after a failure (DataStreamer). */
export class PipelineRecovery {
  private readonly options: StreamerOptions;
  private readonly events: PipelineEvents;
  private readonly stopped: () => boolean;

  constructor(options: StreamerOptions, events: PipelineEvents, stopped: () => boolean) {
    this.options = options;
    this.events = events;
    this.stopped = stopped;
  }

  /**
   * Gets a new block after `previous`, and its pipeline. When the pipeline cannot be set up, abandons the block and
   * requests another one without the datanode that failed, up to dfs.client.block.write.retries times.
   */
  async newBlock(
    previous: ExtendedBlockProto | undefined,
    excluded: ExcludedNodes,
  ): Promise<{ block: BlockInProgress; pipeline: Pipeline }> {
    const { path, fileId, clientName, namenodes, settings } = this.options;
    const failures: string[] = [];
    for (let retries = settings.blockWriteRetries; retries >= 0 && !this.stopped(); retries--) {
      const block = new BlockInProgress(
        await addBlock(this.options, previous, excluded.list()),
        Stage.PIPELINE_SETUP_CREATE,
      );
      block.current.numBytes = 0;
      const { nodes } = block.targets;
      if (nodes.length === 0)
        throw refusalError('IOException', `the namenode returned no datanodes for a block of ${path}`);
      const pipeline = await block.connect(this.options, this.events, Stage.PIPELINE_SETUP_CREATE, 0);
      if (pipeline instanceof Pipeline) return { block, pipeline };
      const bad = nodes[pipeline.badIndex]!;
      failures.push(`${formatDatanodeAddress(bad)}: ${pipeline.message}`);
      excluded.add(bad);
      await namenodes.call('abandonBlock', { b: block.current, src: path, holder: clientName, fileId });
    }
    throw refusalError('IOException', `Unable to create new block of ${path} (${failures.join('; ')})`);
  }

  /**
   * Sets up a new pipeline for a block that already has replicas, without the datanode of `problem`. If the policy
   * requires it, another datanode takes its place. The block gets a new generation stamp, so the replicas on removed
   * datanodes become stale.
   */
  async recover(
    block: BlockInProgress,
    problem: PipelineFailure | undefined,
    { flushed }: { flushed: boolean },
  ): Promise<Pipeline> {
    const { clientName, namenodes, clock, settings } = this.options;
    const restartDeadlineMs = clock.monotonicMs() + settings.datanodeRestartTimeoutMs;
    let current = problem;
    while (!this.stopped()) {
      if (current !== undefined) {
        const lone = block.targets.nodes.length === 1;
        if (current.restarting && lone && clock.monotonicMs() < restartDeadlineMs)
          await pause(this.options.clock, RESTART_PAUSE_MS);
        else this.dropBad(block, current);
      }
      await this.replaceMissing(block, flushed);
      const fresh = await namenodes.call('updateBlockForPipeline', { block: block.current, clientName });
      block.token = fresh.block.blockToken;
      const { generationStamp } = fresh.block.b;
      // The recovery stage is also needed when only the set-up failed, because some datanodes may already have done it.
      const stage = current === undefined ? block.stage : recoveryStage(block.stage);
      const pipeline = await block.connect(this.options, this.events, stage, generationStamp);
      if (!(pipeline instanceof Pipeline)) {
        // A datanode that restarts refuses connections at first.
        current = { ...pipeline, restarting: pipeline.restarting || (current?.restarting ?? false) };
        continue;
      }
      await this.updatePipeline(block, generationStamp);
      return pipeline;
    }
    throw refusalError('IOException', `the writer of ${this.options.path} was aborted`);
  }

  private async updatePipeline(block: BlockInProgress, generationStamp: number): Promise<void> {
    const { clientName, namenodes } = this.options;
    const oldBlock = block.current;
    const newBlock = { ...oldBlock, generationStamp };
    block.current = newBlock;
    const { nodes, storageIds } = block.targets;
    await namenodes.call('updatePipeline', {
      clientName,
      oldBlock,
      newBlock,
      newNodes: nodes.map(({ id }) => id),
      storageIDs: [...storageIds],
    });
  }

  private dropBad(block: BlockInProgress, { badIndex, message }: PipelineFailure): void {
    const { nodes } = block.targets;
    if (nodes.length <= 1) {
      const all = [...block.failed, ...nodes].map(formatDatanodeAddress).join(', ');
      throw refusalError(
        'IOException',
        `All datanodes [${all}] are bad. Aborting... (${formatDatanodeAddress(nodes[0]!)}: ${message})`,
      );
    }
    block.dropNode(Math.min(badIndex, nodes.length - 1), message);
  }

  /** Adds a datanode if the policy requires it (ReplaceDatanodeOnFailure). */
  private async replaceMissing(block: BlockInProgress, flushed: boolean): Promise<void> {
    const { replication, isAppend, settings } = this.options;
    const count = block.targets.nodes.length;
    if (count >= replication || settings.replaceDatanode === 'NEVER') return;
    const wanted = replication >= 3 && (count <= Math.floor(replication / 2) || isAppend || flushed);
    if (!wanted && settings.replaceDatanode !== 'ALWAYS') return;
    const reason = await this.addDatanode(block);
    if (reason === undefined || settings.replaceDatanodeBestEffort) return;
    if (settings.replaceDatanodeMinimum > 0 && count >= settings.replaceDatanodeMinimum) return;
    throw refusalError(
      'IOException',
      `Failed to replace a bad datanode on the existing pipeline of ${this.options.path} ` +
        `(${block.failures.join('; ')}): ${reason}. The policy ` +
        `${settings.replaceDatanode} is set by 'dfs.client.block.write.replace-datanode-on-failure.policy'.`,
    );
  }

  /**
   * Copies the acknowledged prefix of the block to a new datanode and adds it to the pipeline. Returns the reason if
   * that failed.
   */
  private async addDatanode(block: BlockInProgress): Promise<string | undefined> {
    const { path: src, fileId, clientName, namenodes, settings, dialer } = this.options;
    const existing = block.targets;
    const excludes = [...block.failed];
    let reason = 'no more good datanodes being available to try';
    for (let tried = 0; tried < REPLACEMENT_TRIES; tried++) {
      const response = await namenodes.attempt('getAdditionalDatanode', {
        src,
        blk: block.current,
        existings: [...existing.nodes],
        excludes,
        numAdditionalNodes: 1,
        clientName,
        existingStorageUuids: [...existing.storageIds],
        fileId,
      });
      if (isFailure(response)) return response.message;
      const targets = pipelineTargetsOf(response.block);
      const known = new Set(existing.nodes.map(({ id }) => id.datanodeUuid));
      const added = targets.nodes.findIndex(({ id }) => !known.has(id.datanodeUuid));
      if (added < 0 || targets.nodes.length !== existing.nodes.length + 1) return reason;
      const node = targets.nodes[added]!;
      const from = existing.nodes[tried % existing.nodes.length]!;
      const one = {
        nodes: [node],
        storageTypes: [targets.storageTypes[added]!],
        storageIds: [targets.storageIds[added]!],
      };
      const { blockToken } = response.block;
      const problem = await transferReplica(from, one, block.current, blockToken, clientName, settings, dialer);
      if (problem === undefined) {
        block.targets = targets;
        return undefined;
      }
      reason = `${formatDatanodeAddress(from)} could not copy the block to ${formatDatanodeAddress(node)}: ${problem.message}`;
      // If the sender itself has failed, that is noticed when the pipeline is set up.
      if (!problem.senderIsUnresponsive) excludes.push(node);
    }
    return reason;
  }
}

/** The stage that tells datanodes that a pipeline is set up again (BlockConstructionStage.getRecoveryStage). */
function recoveryStage(stage: Stage): Stage {
  switch (stage) {
    case Stage.PIPELINE_SETUP_APPEND:
      return Stage.PIPELINE_SETUP_APPEND_RECOVERY;
    case Stage.PIPELINE_CLOSE:
      return Stage.PIPELINE_CLOSE_RECOVERY;
    default:
      return Stage.PIPELINE_SETUP_STREAMING_RECOVERY;
  }
}
