import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { ByteWriter } from '@rfs/base/bytes';
import {
  ChecksumTypeProto,
  type DatanodeInfoProto,
  OpWriteBlockProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
} from '@rfs/protocol/messages';
import {
  encodePacketBuffers,
  Op,
  ReceiveSegmentPool,
  type SocketHandler,
  type TransferSocket,
  tcpTransferNetwork,
  writeDataTransferOp,
} from '@rfs/protocol/transfer';
import { checksumsOf } from '../../store/index.js';
import { replicaDataPathOnNode, TEST_CLIENT_CHECKSUM_FORMAT, testBlock, testData } from '../client.fixture.js';
import { TransferTestDatanode } from '../node.fixture.js';
import { blockToProto } from '../proto-conversions.js';

const PACKET_BYTES = 64 * 1024;
const MB = 1024 * 1024;

/** A socket whose other end is the test. The test decides what arrives and when sent data is accepted. */
class HandSocket implements TransferSocket {
  readonly remoteAddress = 'test';
  readonly remotePort = 0;
  readonly localAddress = 'test';
  readonly inProcess = false;
  readonly user: SocketHandler;
  waitingBytes = 0;
  /** Whether sent data is accepted at once. */
  takes = true;
  onPause = (): void => undefined;
  private waiting: (() => void)[] = [];
  private paused = false;
  private isClosed = false;
  private resumed = (): void => undefined;

  constructor(use: (socket: TransferSocket) => SocketHandler) {
    this.user = use(this);
  }

  /** Sends `bytes` to the datanode when it reads. */
  async give(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length;) {
      if (this.paused) {
        await new Promise<void>((resolve) => {
          this.resumed = resolve;
        });
      }
      const room = this.user.room();
      const count = Math.min(room.length, bytes.length - at);
      room.set(bytes.subarray(at, at + count));
      at += count;
      this.user.filled(count);
    }
  }

  lend(): null {
    return null;
  }

  /** Accepts all data that was sent, and from now on everything at once. */
  take(): void {
    this.takes = true;
    for (const done of this.waiting.splice(0)) done();
  }

  write(bytes: Uint8Array, done?: (error: Error | null) => void): boolean {
    this.waitingBytes += bytes.length;
    this.waiting.push(() => {
      this.waitingBytes -= bytes.length;
      done?.(null);
    });
    if (this.takes) queueMicrotask(() => this.take());
    return false;
  }

  pause(): void {
    this.paused = true;
    this.onPause();
  }

  resume(): void {
    this.paused = false;
    this.resumed();
  }

  destroy(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.user.closed(null);
  }

  finish(): void {
    this.destroy();
  }

  hold(): void {}
  flush(): void {}
  end(): void {}
}

function copyRequest(targets: DatanodeInfoProto[]): Uint8Array {
  const writer = new ByteWriter();
  writeDataTransferOp(writer, Op.WRITE_BLOCK, OpWriteBlockProto, {
    header: { baseHeader: { block: blockToProto(testBlock(1)) }, clientName: '' },
    targets,
    stage: Stage.PIPELINE_SETUP_CREATE,
    pipelineSize: 0,
    minBytesRcvd: 0,
    maxBytesRcvd: 0,
    latestGenerationStamp: 0,
    requestedChecksum: { type: ChecksumTypeProto.CHECKSUM_CRC32C, bytesPerChecksum: 512 },
    targetStorageTypes: [],
    targetPinnings: [],
    targetStorageIds: [],
  });
  return writer.copy();
}

test('when a datanode holds much data in memory, each connection may hold only little', () => {
  const pool = new ReceiveSegmentPool();
  const initialAllowance = pool.allowanceBytes;
  const held = Array.from({ length: 600 }, () => pool.take(0));
  assert.ok(pool.allowanceBytes < initialAllowance / 10);
  for (const segment of held) segment.release();
  assert.equal(pool.allowanceBytes, initialAllowance);
});

for (const ending of ['goes on', 'goes away'] as const) {
  test(`a datanode applies backpressure to a copy while the downstream datanode is slow, until that one ${ending}`, async () => {
    let reached = (_: HandSocket): void => undefined;
    const connected = new Promise<HandSocket>((resolve) => {
      reached = resolve;
    });
    const node = await TransferTestDatanode.start('middle', ['DISK'], {
      network: {
        ...tcpTransferNetwork,
        connect: async (_host, _port, _timeoutMs, use) => {
          const socket = new HandSocket(use);
          socket.takes = false;
          reached(socket);
          return socket;
        },
      },
    });
    const source = new HandSocket((socket) => node.accept(socket));
    const data = testData(24 * MB);
    const sent = (async () => {
      await source.give(copyRequest([node.info]));
      for (let at = 0; at <= data.length; at += PACKET_BYTES) {
        const fraction = data.subarray(at, at + PACKET_BYTES);
        const last = fraction.length === 0;
        for (const piece of encodePacketBuffers(
          at / PACKET_BYTES,
          at,
          checksumsOf(TEST_CLIENT_CHECKSUM_FORMAT, fraction),
          fraction,
          last,
        )) {
          await source.give(piece);
        }
      }
    })();
    const next = await connected;
    await new Promise<void>((resolve) => {
      source.onPause = () => {
        if (next.waitingBytes > MB) resolve();
      };
    });
    assert.ok(next.waitingBytes < 3 * MB, `${next.waitingBytes} bytes wait`);
    if (ending === 'goes on') next.take();
    else next.destroy();
    await sent;
    await node.awaitEvent(`received 1_1001 ${data.length}`);
    assert.deepEqual(fs.readFileSync(replicaDataPathOnNode(node, 1)), data);
    await node.end();
  });
}
