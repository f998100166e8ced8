import { ByteWriter } from '@rfs/base/bytes';
import { DataTransferEncryptorMessageProto as Message } from '@rfs/protocol/messages';
import {
  type DataTransferLogin,
  MAX_HANDSHAKE_BYTES,
  runDataTransferSaslClient,
  SASL_TRANSFER_MAGIC,
} from '@rfs/protocol/sasl';
import { TransferReader, writeDelimitedMessage } from '@rfs/protocol/transfer';
import type { DataSocket, DataSocketEvents } from './data-socket.js';

/** The messages that a datanode sends during the handshake. */
class Responses implements DataSocketEvents {
  private readonly reader = new TransferReader(MAX_HANDSHAKE_BYTES);
  private lost: Error | undefined;
  private wake: (() => void) | undefined;

  bytes(chunk: Buffer): boolean {
    this.reader.push(Buffer.from(chunk));
    this.wake?.();
    return true;
  }

  closed(error: Error | null): void {
    const advice = 'Does it have the same dfs.data.transfer.protection and dfs.encrypt.data.transfer?';
    this.lost = new Error(`the SASL handshake failed: ${error?.message ?? 'the datanode disconnected'}. ${advice}`);
    this.wake?.();
  }

  async next(): Promise<Message> {
    for (;;) {
      const message = this.reader.nextMessage(Message);
      if (message !== null) return message;
      if (this.lost !== undefined) throw this.lost;
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
  }
}

/** Connects with `dial` and logs in. Returns the protected socket, whose events now go to `events`, or the error. */
export async function dialWithSaslHandshake(
  dial: (events: DataSocketEvents) => Promise<DataSocket | Error>,
  login: DataTransferLogin,
  timeoutMs: number,
  events: DataSocketEvents,
  signal?: AbortSignal,
): Promise<DataSocket | Error> {
  const responses = new Responses();
  const socket = await dial(responses);
  if (socket instanceof Error) return socket;
  const writer = new ByteWriter(512);
  writer.int32(SASL_TRANSFER_MAGIC);
  const send = (message: Message): void => {
    writeDelimitedMessage(writer, Message, message);
    socket.send([writer.take()]);
  };
  socket.expect(timeoutMs);
  const detach = socket.destroyOnAbort(signal);
  try {
    socket.protect(await runDataTransferSaslClient({ send, next: () => responses.next() }, login));
  } catch (error) {
    socket.destroy();
    return error as Error;
  } finally {
    detach();
  }
  if (!socket.open) return new Error('the datanode closed the connection');
  socket.handOver(events);
  return socket;
}
