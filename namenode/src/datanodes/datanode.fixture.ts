import type { Clock } from '@rfs/base/env';
import { StorageTypeProto } from '@rfs/protocol/messages';
import type { BlockManager, HeartbeatReport } from '../blocks/index.js';

const IP = '10.0.0.1';
const SPACE = { capacityBytes: 1e12, usedBytes: 0, remainingBytes: 1e12, blockPoolUsedBytes: 0, nonDfsUsedBytes: 0 };
const LOAD = { xceiverCount: 0, xmitsInProgress: 0, failedVolumes: 0, cacheCapacityBytes: 0, cacheUsedBytes: 0 };

/** A datanode with one empty disk, as a namenode's block manager sees it. */
export class TestDatanode {
  readonly uuid: string;
  readonly storage;
  private readonly blocks: BlockManager;
  private readonly clock: Clock;
  private readonly xferPort: number;

  /** Registers it and sends its first heartbeat. */
  constructor(blocks: BlockManager, clock: Clock, uuid = 'dn', xferPort = 9866) {
    this.uuid = uuid;
    this.storage = { id: `DS-${uuid}`, type: StorageTypeProto.DISK, health: 'NORMAL' } as const;
    this.blocks = blocks;
    this.clock = clock;
    this.xferPort = xferPort;
    const names = { hostName: uuid, peerHostName: uuid, softwareVersion: '3.4.1' };
    const ports = { xferPort, infoPort: 9864, infoSecurePort: 0, ipcPort: 9867 };
    blocks.datanodeHandler.register({ uuid, ipAddr: IP, federates: true, ...names, ...ports }, clock.monotonicMs());
    this.beat();
  }

  beat(more: Partial<HeartbeatReport> = {}) {
    // A datanode that stops reports no free space.
    const remainingBytes = more.shuttingDown ? 0 : SPACE.remainingBytes;
    const reports = [{ storage: this.storage, failed: false, ...SPACE, remainingBytes }];
    const report = { ...LOAD, reports, requestFullReportLease: false, ...more };
    return this.blocks.datanodeHandler.heartbeat(this.uuid, IP, this.xferPort, report, this.clock.monotonicMs());
  }
}
