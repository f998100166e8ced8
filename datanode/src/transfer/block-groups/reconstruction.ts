import type { BandwidthThrottler } from '@rfs/base/env';
import { checkParity, type StripeReader } from '@rfs/client/reading';
import type { BlockECReconstructionInfoProto } from '@rfs/protocol/messages';
import { BACKGROUND_IO_CLIENT, formatBlock } from '../../store/index.js';
import { blockFromProto, transferAddress } from '../proto-conversions.js';
import type { DataTransferDeps } from '../service.js';
import { decodeMissingInternalBlocks } from './decode-internal-blocks.js';
import { InternalBlockSender } from './internal-block-sender.js';
import { parseReconstructionCommand, type ReconstructionCommand } from './reconstruction-command.js';

/** The progress of a reconstruction. It is also reported after a failure. */
export interface ReconstructionProgress {
  /** The internal blocks that were sent, and their bytes. */
  internalBlocks: number;
  bytes: number;
  /** The result of a check of the parity. */
  parity?: Awaited<ReturnType<typeof checkParity>>;
}

/** Executes one BlockECReconstructionCommand. A command without targets requests a parity check of the group. */
export class BlockGroupReconstructor {
  readonly progress: ReconstructionProgress = { internalBlocks: 0, bytes: 0 };
  private readonly service: DataTransferDeps;
  private readonly reading: BandwidthThrottler;
  private readonly writing: BandwidthThrottler;

  constructor(service: DataTransferDeps, reading: BandwidthThrottler, writing: BandwidthThrottler) {
    this.service = service;
    this.reading = reading;
    this.writing = writing;
  }

  async run(info: BlockECReconstructionInfoProto, signal: AbortSignal): Promise<void> {
    const { access, internalBlocks, log, main } = this.service;
    const command = parseReconstructionCommand(info, access);
    const reader = internalBlocks.reader(
      command.sources,
      command.policy,
      ({ b, locs: [holder] }, { kind, message }) => {
        const internalBlock = blockFromProto(b);
        if (kind === 'checksum') return main.notify('reportRemoteBad', internalBlock, holder!);
        log.info('an internal block could not be read', {
          block: formatBlock(internalBlock),
          from: transferAddress(holder!),
          message,
        });
      },
    );
    signal.addEventListener('abort', () => reader.close());
    try {
      if (info.targetDnInfos.datanodes.length > 0) await this.reconstruct(command, reader, signal);
      else this.progress.parity = await checkParity(reader, (bytes) => this.reading.wait(bytes, signal));
    } finally {
      reader.close();
    }
  }

  /** A target that fails does not stop the others. Its error is thrown at the end. */
  private async reconstruct(
    { group, targets }: ReconstructionCommand,
    reader: StripeReader,
    signal: AbortSignal,
  ): Promise<void> {
    if (targets.length === 0) return;
    const senders = targets.map((target) => new InternalBlockSender(this.service, target));
    const abortSenders = (): void => {
      for (const sender of senders) sender.abort();
    };
    signal.addEventListener('abort', abortSenders);
    const share = this.service.shares.join('transfer', BACKGROUND_IO_CLIENT);
    const errors = new Map<InternalBlockSender, unknown>();
    const toAll = (action: (sender: InternalBlockSender, at: number) => Promise<void>) =>
      Promise.all(
        senders.map(
          (sender, at) => errors.has(sender) || action(sender, at).catch((error) => errors.set(sender, error)),
        ),
      );
    try {
      for await (const { cells, format, readBytes } of decodeMissingInternalBlocks(
        reader,
        targets.map(({ index }) => index),
      )) {
        await this.reading.wait(readBytes, signal);
        await this.writing.wait(
          cells.reduce((bytes, cell) => bytes + cell.length, 0),
          signal,
        );
        signal.throwIfAborted();
        await toAll(async (sender, at) => {
          if (sender.target.node.id.datanodeUuid !== this.service.datanodeUuid) await share.wait(cells[at]!.length);
          await sender.send(cells[at]!, format);
        });
        if (errors.size === senders.length) break;
      }
      await toAll(async (sender) => {
        await sender.finish();
        this.progress.internalBlocks++;
        this.progress.bytes += sender.target.internalBlock.lengthBytes;
      });
    } finally {
      share.leave();
      abortSenders();
    }
    if (errors.size > 0) throw [...errors.values()][0];
    this.service.log.debug('reconstructed internal blocks', {
      block: formatBlock(group),
      internalBlocks: targets.map(({ index }) => index),
    });
  }
}
