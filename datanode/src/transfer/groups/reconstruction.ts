import type { Throttle } from '@rfs/base/env';
import { checkParity, type StripeReader } from '@rfs/client/reading';
import type { BlockECReconstructionInfoProto } from '@rfs/protocol/messages';
import { blockText } from '../../store/index.js';
import { blockFromProto, transferAddress } from '../peers.js';
import type { TransferService } from '../service.js';
import { InternalBlockSender } from './internal-block-sender.js';
import { rebuild } from './rebuild.js';
import { type ReconstructionOrder, readOrder } from './reconstruction-order.js';

/** What the work on a block group has done, also if it has failed. */
export interface ReconstructionProgress {
  /** The internal blocks that were sent, and their bytes. */
  units: number;
  bytes: number;
  /** The result of a check of the parity. */
  parity?: Awaited<ReturnType<typeof checkParity>>;
}

/** Carries out one BlockECReconstructionCommand. An order without targets asks for a check of the group's parity. */
export class Reconstruction {
  readonly progress: ReconstructionProgress = { units: 0, bytes: 0 };
  private readonly service: TransferService;
  private readonly reading: Throttle;
  private readonly writing: Throttle;

  constructor(service: TransferService, reading: Throttle, writing: Throttle) {
    this.service = service;
    this.reading = reading;
    this.writing = writing;
  }

  async run(info: BlockECReconstructionInfoProto, signal: AbortSignal): Promise<void> {
    const { access, units, log, main } = this.service;
    const order = readOrder(info, access);
    const reader = units.reader(order.sources, order.policy, ({ b, locs: [holder] }, { kind, message }) => {
      const unit = blockFromProto(b);
      if (kind === 'checksum') return main.notify('reportRemoteBad', unit, holder!);
      log.info('an internal block could not be read', {
        block: blockText(unit),
        from: transferAddress(holder!),
        message,
      });
    });
    signal.addEventListener('abort', () => reader.close());
    try {
      if (info.targetDnInfos.datanodes.length > 0) await this.reconstruct(order, reader);
      else this.progress.parity = await checkParity(reader, (bytes) => this.reading.wait(bytes));
    } finally {
      reader.close();
    }
  }

  /** A target that fails does not stop the others. Its error is thrown at the end. */
  private async reconstruct({ group, targets }: ReconstructionOrder, reader: StripeReader): Promise<void> {
    if (targets.length === 0) return;
    const senders = targets.map((target) => new InternalBlockSender(this.service, target));
    const errors = new Map<InternalBlockSender, unknown>();
    const toAll = (action: (sender: InternalBlockSender, at: number) => Promise<void>) =>
      Promise.all(
        senders.map(
          (sender, at) => errors.has(sender) || action(sender, at).catch((error) => errors.set(sender, error)),
        ),
      );
    try {
      for await (const { cells, format, readBytes } of rebuild(
        reader,
        targets.map(({ index }) => index),
      )) {
        await this.reading.wait(readBytes);
        await this.writing.wait(cells.reduce((bytes, cell) => bytes + cell.length, 0));
        await toAll((sender, at) => sender.send(cells[at]!, format));
        if (errors.size === senders.length) break;
      }
      await toAll(async (sender) => {
        await sender.finish();
        this.progress.units++;
        this.progress.bytes += sender.target.unit.lengthBytes;
      });
    } finally {
      for (const sender of senders) sender.abort();
    }
    if (errors.size > 0) throw [...errors.values()][0];
    this.service.log.debug('reconstructed internal blocks', {
      block: blockText(group),
      units: targets.map(({ index }) => index),
    });
  }
}
