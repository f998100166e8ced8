import { type Failure, isFailure } from '@rfs/base/failure';
import {
  type AllocatedBlock,
  CommandKind,
  type DecodedCommand,
  decodeCommand,
  type FileOpenedForAppend,
  LogCommandEncoder,
  NEWEST_LOG_VERSION,
  type PublishFileResult,
} from '@rfs/namenode/namespace';
import { REFUSED_OUTCOME } from './model-blocks.js';
import { CROSS_NAMESERVICE_OUTCOME } from './model-publish.js';

/** The addresses of machines that run the product's clients and datanodes begin like this. No real machine has them. */
export const SIM_HOST_NETWORK = '192.0.2.';

const encoder = new LogCommandEncoder();

/** A change in the log. */
export interface LoggedChange {
  readonly command: DecodedCommand;
  /** Number of the client; -1 when the change comes from no client. */
  readonly client: number;
  /** Number that identifies the call; -1 when the change comes from no client. */
  readonly serial: number;
}

/** The first entry of every simulated log. A group with a `nameservice` waits to be added to a federation. */
export function bootstrapLogEntry(nameservice?: string): Uint8Array {
  return encoder.encode(
    CommandKind.BOOTSTRAP,
    { timeMs: 1, user: 'sim', groups: [], superuser: true, callId: -1 },
    {
      clusterId: 'CID-sim',
      namespaceId: 7,
      blockPoolId: 'BP-sim',
      creationTimeMs: 1,
      rootOwner: 'sim',
      rootGroup: 'supergroup',
      rootMode: 0o777,
      version: NEWEST_LOG_VERSION,
      nameservice,
    },
  );
}

/** The client id in calls and in the retry cache: the client’s number in 16 bytes. */
export function clientIdOf(client: number): Uint8Array {
  const id = new Uint8Array(16).fill(0xc1);
  id[0] = client;
  return id;
}

/**
 * A number that identifies a call. Two calls of a client may have the same call id; they have different serial numbers.
 */
export function callSerialOf(callId: number, isSecond: boolean): number {
  return 2 * callId + (isSecond ? 1 : 0);
}

/** The call id that is sent. */
export function callIdOf(serial: number): number {
  return Math.floor(serial / 2);
}

/**
 * The address from which a call comes. Each call has its own address, so that the log shows which call made a change.
 */
export function callerAddress(client: number, serial: number): string {
  return `10.0.${1 + (serial % 2)}.${client}:${callIdOf(serial)}`;
}

/** Decodes a change from its log entry. */
export function decodeLoggedChange(data: Uint8Array): LoggedChange {
  const command = decodeCommand(data);
  const from = /^10\.0\.([12])\.(\d+):(\d+)$/.exec(command.header.clientMachine ?? '');
  if (from === null) {
    // The product's client has a random id, and never uses a call id twice.
    const { clientMachine, clientId, callId = -1 } = command.header;
    if (clientMachine?.startsWith(SIM_HOST_NETWORK) && clientId !== undefined && callId >= 0)
      return { command, client: Buffer.from(clientId).readUIntBE(0, 6), serial: callSerialOf(callId, false) };
    return { command, client: -1, serial: -1 };
  }
  return { command, client: Number(from[2]), serial: callSerialOf(Number(from[3]), from[1] === '2') };
}

/** Encodes the command again with another message. */
export function reencodeCommand({ kind, header }: DecodedCommand, message: DecodedCommand['message']): Uint8Array {
  return encoder.encode(kind, header, message as never);
}

/** The outcome as the text that the model uses. */
export function formatCommandOutcome(kind: number, result: unknown): string {
  if (refusalIn(kind, result) !== undefined) return REFUSED_OUTCOME;
  switch (kind) {
    case CommandKind.PUBLISH:
      return formatPublishResult(result as PublishFileResult);
    case CommandKind.CREATE:
      return `file ${(result as { id: number }).id}`;
    case CommandKind.ADD_CACHE_DIRECTIVE:
      return `directive ${result}`;
    case CommandKind.ADD_BLOCK:
      return formatBlockOutcome('block', result as AllocatedBlock);
    case CommandKind.APPEND:
      return formatBlockOutcome('appended', (result as FileOpenedForAppend).lastBlock);
    case CommandKind.UPDATE_BLOCK_FOR_PIPELINE:
      return `stamp ${(result as { stamp: number }).stamp}`;
    default:
      return result === false ? 'false' : 'true';
  }
}

/** The outcome with the reason of a refusal. It must be the same on all replicas, and for repeated calls. */
export function formatOutcomeWithReason(kind: number, result: unknown): string {
  const refusal = refusalIn(kind, result);
  return refusal === undefined ? formatCommandOutcome(kind, result) : `${REFUSED_OUTCOME} ${refusal.code}`;
}

function refusalIn(kind: number, result: unknown): Failure | undefined {
  if (isFailure(result)) return result;
  return kind === CommandKind.PUBLISH ? (result as PublishFileResult).refusal : undefined;
}

export function formatPublishResult({ version, besideTarget }: PublishFileResult): string {
  return besideTarget === undefined ? String(version !== undefined) : CROSS_NAMESERVICE_OUTCOME;
}

export function formatBlockOutcome(
  what: string,
  block: { readonly id: number; readonly stamp: number } | undefined,
): string {
  return block === undefined ? what : `${what} ${block.id}_${block.stamp}`;
}
