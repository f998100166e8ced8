import type { DataConnection, RestartableTimer, TransferNetwork } from '@rfs/protocol/transfer';
import type { ReplicaWriter } from '../../store/index.js';

/** A sender is considered to be streaming once it has sent this much in packets of equal length. */
const STREAM_BYTES = 1024 * 1024;
/** Shorter packets come from senders that flush. */
const MIN_PACKET_BYTES = 32 * 1024;
/** The Go client waits for an ack when it has sent this much. Hadoop's client sends 5 MB ahead. */
const NARROW_WINDOW_BYTES = 6 * 64 * 1024;
/** The number of bytes to wait for if the sender's window is wider than the Go client's. */
const WIDE_GROUP_BYTES = 256 * 1024;
/**
 * If a group of packets is incomplete after this time, the stream may have ended. The timeout doubles each time the
 * stream continues, so that slow streams are coalesced too.
 */
const FIRST_TIMEOUT_MS = 2;
const MAX_TIMEOUT_MS = 16;
/** If this many consecutive waits yield only one packet, the sender is assumed to wait for each ack. */
const MAX_USELESS_WAITS = 3;

/**
 * Coalesces the packets of a streaming sender, like interrupt coalescing in a network card. Waking up, writing and
 * sending acks cost the same for one packet as for four (docs/contributing/datanode.md#the-data-path).
 */
export class SocketReadCoalescer {
  private readonly source: Pick<DataConnection, 'wakeAfter'>;
  private readonly network: Pick<TransferNetwork, 'deadline'>;
  private readonly writer: Pick<ReplicaWriter, 'writeWholePages'>;
  private readonly isOnlyReplica: boolean;
  private packetBytes = 0;
  /** How much has arrived in packets of this length. */
  private streamBytes = 0;
  private packetsOfRead = 0;
  /** The number of timeouts since a read last returned more than one packet. */
  private uselessWaits = 0;
  private isWide = false;
  /** How many bytes are waited for; 0 when each packet is handled at once. */
  private groupBytes = 0;
  private deadline: RestartableTimer | null = null;
  private timeoutMs = FIRST_TIMEOUT_MS;

  constructor(
    source: SocketReadCoalescer['source'],
    network: SocketReadCoalescer['network'],
    writer: SocketReadCoalescer['writer'],
    isOnlyReplica: boolean,
  ) {
    this.source = source;
    this.network = network;
    this.writer = writer;
    this.isOnlyReplica = isOnlyReplica;
  }

  /** @param aheadBytes the number of received but unacknowledged bytes, including this packet */
  received(dataBytes: number, aheadBytes: number): void {
    const isSameSize = dataBytes === this.packetBytes && dataBytes >= MIN_PACKET_BYTES;
    this.streamBytes = isSameSize ? this.streamBytes + dataBytes : 0;
    if (!isSameSize) this.timeoutMs = FIRST_TIMEOUT_MS;
    this.packetBytes = dataBytes;
    if (++this.packetsOfRead > 1) this.uselessWaits = 0;
    this.isWide ||= aheadBytes > NARROW_WINDOW_BYTES;
  }

  /** Called after all packets of one socket read were processed. */
  endOfRead(): void {
    this.packetsOfRead = 0;
    const streams = this.streamBytes >= STREAM_BYTES && this.uselessWaits < MAX_USELESS_WAITS;
    this.coalesce(streams ? this.possibleBytes : 0);
  }

  /** Stops coalescing, so that buffered and later packets are processed immediately. */
  stop(): void {
    this.coalesce(0);
  }

  private readonly paused = (): void => {
    this.uselessWaits++;
    this.timeoutMs = Math.min(MAX_TIMEOUT_MS, 2 * this.timeoutMs);
    this.stop();
  };

  /** Acks are slow in a pipeline. A sender with a narrow window then needs its whole window, so nothing is delayed. */
  private get possibleBytes(): number {
    if (this.isWide) return WIDE_GROUP_BYTES;
    return this.isOnlyReplica ? NARROW_WINDOW_BYTES / 2 : 0;
  }

  private coalesce(bytes: number): void {
    if (bytes !== this.groupBytes) {
      this.groupBytes = bytes;
      this.source.wakeAfter(Math.max(1, bytes));
      this.writer.writeWholePages(bytes === WIDE_GROUP_BYTES);
    }
    if (bytes === 0) {
      this.deadline?.cancel();
      this.deadline = null;
    } else if (this.deadline === null) this.deadline = this.network.deadline(this.timeoutMs, this.paused);
    else this.deadline.renew();
  }
}
