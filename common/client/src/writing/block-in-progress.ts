import { type Span, SpanKind } from '@rfs/base/tracing';
import type {
  DatanodeInfoProto,
  ExtendedBlockProto,
  LocatedBlockProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
  TokenProto,
} from '@rfs/protocol/messages';
import type { StreamerOptions } from './options.js';
import {
  Pipeline,
  type PipelineEvents,
  type PipelineFailure,
  type PipelineSetup,
  type PipelineTargets,
} from './pipeline.js';

/** The block that is being written: how much of it is acknowledged, and by which datanodes. */
export class BlockInProgress {
  /** Its length is the number of bytes that all datanodes have acknowledged. */
  current: ExtendedBlockProto;
  token: TokenProto;
  targets: PipelineTargets;
  stage: Stage;
  /** Datanodes that failed while the block was written. */
  readonly failed: DatanodeInfoProto[] = [];
  /** The errors of these datanodes, for the message when no datanode is left. */
  readonly failures: string[] = [];
  private sentTo: number;

  constructor(located: LocatedBlockProto, stage: Stage) {
    this.current = { ...located.b, numBytes: located.b.numBytes ?? 0 };
    this.token = located.blockToken;
    this.targets = pipelineTargetsOf(located);
    this.stage = stage;
    this.sentTo = this.ackedBytes;
  }

  get ackedBytes(): number {
    return this.current.numBytes ?? 0;
  }

  get sentBytes(): number {
    return this.sentTo;
  }

  sent(endInBlock: number): void {
    if (endInBlock > this.sentTo) this.sentTo = endInBlock;
  }

  acknowledged(endInBlock: number): void {
    this.current.numBytes = endInBlock;
  }

  /** Sets up a pipeline to the block's datanodes. `newGenerationStamp` is 0 for a new block. */
  connect(
    options: StreamerOptions,
    events: PipelineEvents,
    stage: Stage,
    newGenerationStamp: number,
  ): Promise<Pipeline | PipelineFailure> {
    const { clientName, blockSizeBytes, bytesPerChecksum, lazyPersist, settings, dialer, localReplicas, tracer } =
      options;
    const setup: PipelineSetup = {
      targets: this.targets,
      block: this.current,
      token: this.token,
      clientName,
      stage,
      ackedBytes: this.ackedBytes,
      sentBytes: this.sentBytes,
      newGenerationStamp,
      blockSizeBytes,
      bytesPerChecksum,
      lazyPersist,
      span: tracer?.active && spanOf(tracer.active, this),
    };
    return Pipeline.open(setup, events, settings, dialer, localReplicas);
  }

  /** Removes a datanode from the pipeline. */
  dropNode(index: number, what: string): void {
    const { nodes, storageTypes, storageIds } = this.targets;
    const { id } = nodes[index]!;
    this.failed.push(nodes[index]!);
    this.failures.push(`${id.ipAddr}:${id.xferPort}: ${what}`);
    const others = <T>(list: readonly T[]): T[] => list.filter((_, at) => at !== index);
    this.targets = { nodes: others(nodes), storageTypes: others(storageTypes), storageIds: others(storageIds) };
  }
}

/** The span of a pipeline for `block`. */
function spanOf(writer: Span, { current, targets }: BlockInProgress): Span {
  const span = writer.child('pipeline', SpanKind.CLIENT).set('rfs.block', current.blockId);
  return span.set('rfs.datanodes', targets.nodes.map(formatDatanodeAddress).join(', '));
}

export function formatDatanodeAddress(node: DatanodeInfoProto): string {
  return `${node.id.ipAddr}:${node.id.xferPort}`;
}

/** The datanodes of a located block. */
export function pipelineTargetsOf(located: LocatedBlockProto): PipelineTargets {
  return { nodes: located.locs, storageTypes: located.storageTypes, storageIds: located.storageIDs };
}
