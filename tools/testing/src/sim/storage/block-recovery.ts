import { isFailure } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import { keepsAcknowledgedBytes, planRecovery } from '@rfs/datanode/recovery';
import {
  countRecoverableStripes,
  internalBlockBytes,
  internalBlockId,
  MISSING_DATANODE_PLACEHOLDER,
  requiredDatanodeCount,
} from '@rfs/protocol/erasure-coding';
import type {
  CommitBlockSynchronizationRequestProto,
  DatanodeIDProto,
  RecoveringBlockProto,
} from '@rfs/protocol/messages';
import { SIM_EC_POLICY, STRIPE_BYTES } from '../model/model-block-groups.js';
import type { SimDatanode, SimMember, SimWorld } from '../world/types.js';
import type { ReplicaRecoveryResponse } from './replica-operations.js';
import { simulateRpcCall } from './rpc.js';

const TIMEOUT_MS = 2000;

interface Candidate {
  readonly node: SimDatanode;
  readonly info: Exclude<ReplicaRecoveryResponse, string | null>;
}

/**
 * The recovery of one block by its primary datanode. It does the same as the real recoverBlock, but without promises.
 */
export class SimBlockRecovery {
  private readonly world: SimWorld;
  private readonly primary: SimDatanode;
  private readonly order: RecoveringBlockProto;
  /** Returns the active namenode. */
  private readonly active: () => SimMember | undefined;

  constructor(
    world: SimWorld,
    primary: SimDatanode,
    command: RecoveringBlockProto,
    active: () => SimMember | undefined,
  ) {
    this.world = world;
    this.primary = primary;
    this.order = command;
    this.active = active;
  }

  run(): void {
    const { b, locs } = this.order.block;
    const nodes = locs.map(({ id }) => this.world.datanodeAt(id));
    const ids = nodes.map((_node, i) => internalBlockId(b.blockId as BlockId, this.order.blockIndices?.[i] ?? 0));
    const answers: (ReplicaRecoveryResponse | undefined)[] = nodes.map(() => undefined);
    const pending = new Set(nodes.keys());
    for (const [i, node] of nodes.entries()) {
      this.call<ReplicaRecoveryResponse>(
        node,
        ({ work }) => work.beginRecovery({ id: ids[i]!, stamp: b.generationStamp }, this.order.newGenStamp),
        (response) => {
          if (!pending.delete(i)) return;
          answers[i] = response;
          const areSilent = [...pending].every((at) => this.primary.silent.includes(locs[at]!.id.datanodeUuid));
          if (pending.size > 0 && !(areSilent && this.suffice(answers))) return;
          pending.clear();
          this.judge(nodes, answers);
        },
      );
    }
  }

  private suffice(answers: readonly (ReplicaRecoveryResponse | undefined)[]): boolean {
    const found = answers.flatMap((info) => (info && typeof info === 'object' && info.lengthBytes > 0 ? { info } : []));
    return this.order.blockIndices === undefined && keepsAcknowledgedBytes(found, this.order.truncateBlock?.numBytes);
  }

  private judge(nodes: readonly SimDatanode[], answers: readonly (ReplicaRecoveryResponse | undefined)[]): void {
    if (answers.includes('newer recovery')) return;
    const candidates: Candidate[] = [];
    let found = 0;
    let failed = 0;
    for (const [i, info] of answers.entries()) {
      if (info === undefined || info === 'refused' || info === 'newer recovery') failed++;
      else if (info !== null && info.lengthBytes > 0) {
        found++;
        if (info.originalState !== 'TEMPORARY') candidates.push({ node: nodes[i]!, info });
      }
    }
    if (failed === nodes.length || (found > 0 && candidates.length === 0)) return;
    if (failed > 0 && candidates.every(({ info }) => info.originalState === 'RWR')) return;
    if (this.order.blockIndices !== undefined) this.updateGroup(candidates, failed);
    else if (candidates.length === 0) this.commit([], 0);
    else this.update(candidates);
  }

  private update(candidates: readonly Candidate[]): void {
    const { newGenStamp, block, truncateBlock } = this.order;
    const { participants, lengthBytes } = planRecovery(candidates, truncateBlock?.numBytes);
    const id = block.b.blockId;
    const newId = truncateBlock?.blockId ?? id;
    const good: SimDatanode[] = [];
    let left = participants.length;
    for (const { node, info } of participants) {
      this.call<boolean>(
        node,
        ({ work }) => work.endRecovery(id, newGenStamp, info.lengthBytes, lengthBytes, newId),
        (done) => {
          if (done === true) good.push(node);
          if (--left === 0 && good.length > 0) this.commit(good, lengthBytes);
        },
      );
    }
  }

  /** Keeps the whole stripes that enough internal blocks have. */
  private updateGroup(candidates: readonly Candidate[], failed: number): void {
    const { newGenStamp, block } = this.order;
    const { dataUnits } = SIM_EC_POLICY;
    // The internal blocks that have not answered may make the group readable.
    if (candidates.length < dataUnits && candidates.length + failed >= dataUnits) return;
    const replicas = candidates.map(({ info }) => ({ ...info, blockId: info.blockId as BlockId }));
    const groupBytes = countRecoverableStripes(SIM_EC_POLICY, replicas, block.b.numBytes ?? 0) * STRIPE_BYTES;
    if (groupBytes === 0) {
      this.commit([], 0);
      return;
    }
    const lengthBytes = internalBlockBytes(SIM_EC_POLICY, groupBytes, 0);
    const participants = candidates.filter(({ info }) => info.lengthBytes >= lengthBytes);
    const byBlockIndex = new Array<SimDatanode | undefined>(requiredDatanodeCount(SIM_EC_POLICY)).fill(undefined);
    let left = participants.length;
    for (const { node, info } of participants) {
      this.call<boolean>(
        node,
        ({ work }) => work.endRecovery(info.blockId, newGenStamp, info.lengthBytes, lengthBytes, info.blockId),
        (done) => {
          if (done === true) byBlockIndex[block.b.blockId - info.blockId] = node;
          if (--left === 0 && byBlockIndex.filter(Boolean).length >= dataUnits) this.commit(byBlockIndex, groupBytes);
        },
      );
    }
  }

  private commit(nodes: readonly (SimDatanode | undefined)[], newLength: number): void {
    const active = this.active();
    if (active === undefined) return;
    const request: CommitBlockSynchronizationRequestProto = {
      block: this.order.block.b,
      newGenStamp: this.order.newGenStamp,
      newLength,
      closeFile: true,
      deleteBlock: nodes.length === 0,
      newTaragets: nodes.map((node): DatanodeIDProto => node?.id ?? MISSING_DATANODE_PLACEHOLDER),
      newTargetStorages: nodes.map((node) => node?.volume.storageId ?? ''),
    };
    const { primary } = this;
    const process = primary.process!;
    simulateRpcCall<boolean>(
      this.world,
      { endpoint: primary.endpoint, process },
      active.endpoint,
      TIMEOUT_MS,
      (back) => {
        const { running } = active;
        running?.process.receive(primary.endpoint, () =>
          running.server?.services.blockChanges.commitBlockSynchronization(request, {
            reply: () => back(true),
            fail: (refused) => back(!isFailure(refused)),
          }),
        );
      },
      () => {},
    );
  }

  private call<T>(node: SimDatanode, work: (node: SimDatanode) => T, done: (result: T | undefined) => void): void {
    const { primary } = this;
    if (node === primary) {
      done(work(node));
      return;
    }
    const from = { endpoint: primary.endpoint, process: primary.process! };
    simulateRpcCall<T>(
      this.world,
      from,
      node.endpoint,
      TIMEOUT_MS,
      (back) => node.serve(primary.endpoint, work, back),
      done,
    );
  }
}
