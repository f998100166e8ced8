import type { ReplicaWriter } from '../../store/index.js';
import type { Connection } from '../wire/connection.js';
import type { Deadline, TransferNetwork } from '../wire/sockets.js';

/** A sender streams when it has sent this much in packets of one length. */
const STREAM_BYTES = 1024 * 1024;
/** Shorter packets come from senders that flush. */
const MIN_PACKET_BYTES = 32 * 1024;
/** The Go client waits for an ack when it has sent this much. Hadoop's client sends 5 MB ahead. */
const NARROW_WINDOW_BYTES = 6 * 64 * 1024;
/** How much to wait for if the sender's window is wider. */
const WIDE_GROUP_BYTES = 256 * 1024;
/**
 * If the group is not complete after this time, the stream may have ended. The time doubles whenever the stream goes on
 * after all, so that slow streams are gathered too.
 */
const FIRST_TIMEOUT_MS = 2;
const MAX_TIMEOUT_MS = 16;
/** If this many waits in a row have brought only one packet, the sender waits for each ack. */
const MAX_VAIN_WAITS = 3;

/**
 * Waits for several packets at a time while a sender streams, like a network card that delays its interrupts. To wake up,
 * to write and to send acks cost the same for one packet as for four
 * (docs/explanation/decisions/datanodes/cost-of-a-byte.md).
 */
export class ReadCoalescer {
  private readonly source: Pick<Connection, 'wakeAfter'>;
  private readonly network: Pick<TransferNetwork, 'deadline'>;
  private readonly writer: Pick<ReplicaWriter, 'writeWholePages'>;
  private readonly isOnlyReplica: boolean;
  private packetBytes = 0;
  /** How much has arrived in packets of this length. */
  private streamBytes = 0;
  private packetsOfRead = 0;
  /** How often the time was up since a read has brought more than one packet. */
  private fruitlessWaits = 0;
  private isWide = false;
  /** How many bytes are waited for; 0 when each packet is handled at once. */
  private groupBytes = 0;
  private deadline: Deadline | null = null;
  private timeoutMs = FIRST_TIMEOUT_MS;

  constructor(
    source: ReadCoalescer['source'],
    network: ReadCoalescer['network'],
    writer: ReadCoalescer['writer'],
    isOnlyReplica: boolean,
  ) {
    this.source = source;
    this.network = network;
    this.writer = writer;
    this.isOnlyReplica = isOnlyReplica;
  }

  /** @param aheadBytes how much has arrived that is not acknowledged yet, together with this packet */
  took(dataBytes: number, aheadBytes: number): void {
    const isAlike = dataBytes === this.packetBytes && dataBytes >= MIN_PACKET_BYTES;
    this.streamBytes = isAlike ? this.streamBytes + dataBytes : 0;
    if (!isAlike) this.timeoutMs = FIRST_TIMEOUT_MS;
    this.packetBytes = dataBytes;
    if (++this.packetsOfRead > 1) this.fruitlessWaits = 0;
    this.isWide ||= aheadBytes > NARROW_WINDOW_BYTES;
  }

  /** All packets that one read has brought were taken. */
  endOfRead(): void {
    this.packetsOfRead = 0;
    const streams = this.streamBytes >= STREAM_BYTES && this.fruitlessWaits < MAX_VAIN_WAITS;
    this.coalesce(streams ? this.possibleBytes : 0);
  }

  /** Handles what has arrived, and each further packet at once. */
  stop(): void {
    this.coalesce(0);
  }

  private readonly paused = (): void => {
    this.fruitlessWaits++;
    this.timeoutMs = Math.min(MAX_TIMEOUT_MS, 2 * this.timeoutMs);
    this.stop();
  };

  /** In a pipeline the acks take long. A sender with a narrow window then needs all of it, so nothing is held back. */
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
