import { failure, type HdfsFailure } from '@rfs/protocol/exceptions';
import type {
  BlockProto,
  BlockReceivedAndDeletedRequestProto,
  BlockReportRequestProto,
  DatanodeCommandProto,
  HeartbeatRequestProto,
  LocatedBlockProto,
  RegisterDatanodeRequestProto,
  RfsReplicaChecksProto,
} from '@rfs/protocol/messages';
import {
  DatanodeCommandProto_Type as CommandType,
  NNHAStatusHeartbeatProto_State as HaState,
} from '@rfs/protocol/messages';
import type { MessageOf, Protocol, RpcCallback, RpcCaller, RpcMethodSet } from '@rfs/protocol/rpc';

/** A namenode that answers as the test wants and records the calls that it gets. */
export class FakeNamenode implements RpcCaller {
  /** The names of the calls, in order. */
  readonly calls: string[] = [];
  readonly heartbeats: HeartbeatRequestProto[] = [];
  readonly reports: BlockReportRequestProto[] = [];
  readonly increments: BlockReceivedAndDeletedRequestProto[] = [];
  /** The ids of the blocks that were reported as damaged while this namenode was active. */
  readonly badBlocks: number[] = [];
  state: HaState = HaState.ACTIVE;
  txid = 1;
  incarnationId = 0;
  reachable = true;
  namespaceId = 7;
  version = '3.4.1';
  /** The address from which it sees the datanode connect. */
  peerAddress = '127.0.0.1';
  /** These commands are sent with the next response to a heartbeat. */
  commands: DatanodeCommandProto[] = [];
  /** These blocks are sent with the next response to a heartbeat. */
  verify: BlockProto[] = [];
  /** The next responses to heartbeats ask for a full report. */
  wantsReport = false;
  comparesDigests = false;
  acceptsUnverified = true;
  member: number | undefined;
  nameservice: string | undefined;
  /** The number of its nameservice in a federation. */
  number: number | undefined;
  /** These checks are sent with the next response to a heartbeat. */
  checks: RfsReplicaChecksProto | undefined;
  /** Answers are on their way until this resolves. */
  delay: Promise<void> | undefined;
  private lease = 100n;
  private readonly waiting: (() => void)[] = [];

  call<Methods extends RpcMethodSet, Name extends keyof Methods & string>(
    _protocol: Protocol<Methods>,
    name: Name,
    request: MessageOf<Methods[Name]['request']>,
    done: RpcCallback<MessageOf<Methods[Name]['response']>>,
  ): void {
    const response = this.reachable ? this.respond(name, request) : failure('ConnectException', 'nobody is there');
    const { delay } = this;
    setImmediate(async () => {
      if (delay !== undefined) await delay;
      done(response as MessageOf<Methods[Name]['response']>, -1);
      for (const resume of this.waiting.splice(0)) resume();
    });
  }

  /** Resolves when `condition` is true. It is checked after each call. */
  async until(condition: () => boolean): Promise<void> {
    while (!condition()) await new Promise<void>((resolve) => this.waiting.push(resolve));
  }

  count(name: string): number {
    return this.calls.filter((call) => call === name).length;
  }

  private respond(name: string, request: unknown): unknown | HdfsFailure {
    this.calls.push(name);
    switch (name) {
      case 'versionRequest':
        return {
          info: {
            buildVersion: 'test',
            unused: 0,
            blockPoolID: 'BP-1',
            storageInfo: { layoutVersion: -67 >>> 0, namespceID: this.namespaceId, clusterID: 'CID-1', cTime: 0 },
            softwareVersion: this.version,
            capabilities: 1,
            rfsDigests: this.comparesDigests,
            rfsAcceptsUnverified: this.acceptsUnverified,
            rfsRestoredIncarnationId: this.incarnationId || undefined,
            rfsMember: this.member,
            rfsNameservice: this.nameservice,
          },
        };
      case 'registerDatanode': {
        const { registration } = request as RegisterDatanodeRequestProto;
        return {
          registration: { ...registration, datanodeID: { ...registration.datanodeID, ipAddr: this.peerAddress } },
        };
      }
      case 'sendHeartbeat': {
        const heartbeat = request as HeartbeatRequestProto;
        this.heartbeats.push(heartbeat);
        const { commands: cmds, checks: rfsChecks, number } = this;
        this.commands = [];
        this.checks = undefined;
        return {
          cmds,
          rfsChecks,
          rfsScope:
            number === undefined ? number : { nameservice: number, floorStamp: 0, lastStamp: 0, wantsAll: false },
          rfsSilent: [],
          rfsVerify: this.verify.splice(0),
          rfsIncarnationId: this.incarnationId,
          rfsWantsReport: this.wantsReport,
          rfsNameservice: this.nameservice,
          rfsNamenodes: ['nn0:8020'],
          haStatus: { state: this.state, txid: this.txid },
          fullBlockReportLeaseId: heartbeat.requestFullBlockReportLease && this.version !== '2.7.3' ? this.lease++ : 0n,
        };
      }
      case 'blockReport':
        this.reports.push(request as BlockReportRequestProto);
        return {};
      case 'blockReceivedAndDeleted':
        this.increments.push(request as BlockReceivedAndDeletedRequestProto);
        return {};
      case 'reportBadBlocks':
        if (this.state !== HaState.ACTIVE) return failure('StandbyException', 'not active');
        this.badBlocks.push(...(request as { blocks: LocatedBlockProto[] }).blocks.map(({ b }) => b.blockId));
        return {};
      default:
        return {};
    }
  }
}

export function invalidateCommand(blockId: number): DatanodeCommandProto {
  return {
    cmdType: CommandType.BlockCommand,
    blkCmd: {
      action: 2,
      blockPoolId: 'BP-1',
      blocks: [{ blockId, genStamp: 1001 }],
      targets: [],
      targetStorageUuids: [],
      targetStorageTypes: [],
    },
  };
}
