import { type ByteReader, type ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { type TraceParent, traceParentFromSpanContext } from '@rfs/base/tracing';
import {
  decodeRPCCallerContextProto,
  decodeRPCTraceInfoProto,
  RpcResponseHeaderProto_RpcErrorCodeProto as ErrorCode,
} from '../messages/index.js';
import { NO_STATE_ID } from '../service/index.js';
import { NO_RETRY_COUNT, RPC_VERSION } from './constants.js';

/**
 * Reads RpcRequestHeaderProto, which comes before every call, into one reusable object. The client id and the caller
 * context are given as ranges in the buffer, because they are usually the same as in the call before.
 */
export class RequestHeaderView {
  /** Negative when absent. */
  rpcKind = -1;
  /** Negative when absent. */
  rpcOp = -1;
  callId = 0;
  retryCount = NO_RETRY_COUNT;
  clientIdAt = 0;
  clientIdLength = 0;
  callerContextAt = 0;
  callerContextLength = 0;
  traceInfoAt = 0;
  traceInfoLength = 0;
  stateId = NO_STATE_ID;

  /** Reads from the reader's offset to `end`. Throws MalformedBytes, also when a required field is missing. */
  read(reader: ByteReader, end: number): void {
    this.rpcKind = -1;
    this.rpcOp = -1;
    this.retryCount = NO_RETRY_COUNT;
    this.clientIdLength = -1;
    this.callerContextLength = 0;
    this.traceInfoLength = 0;
    this.stateId = NO_STATE_ID;
    let hasCallId = false;
    while (reader.offset < end) {
      const tag = reader.varint32();
      switch (tag) {
        case 8:
          this.rpcKind = reader.varint32();
          break;
        case 16:
          this.rpcOp = reader.varint32();
          break;
        case 24:
          this.callId = reader.zigzag32();
          hasCallId = true;
          break;
        case 34: {
          const stop = reader.delimitedEnd();
          this.clientIdAt = reader.offset;
          this.clientIdLength = stop - reader.offset;
          reader.offset = stop;
          break;
        }
        case 40:
          this.retryCount = reader.zigzag32();
          break;
        case 50: {
          const stop = reader.delimitedEnd();
          this.traceInfoAt = reader.offset;
          this.traceInfoLength = stop - reader.offset;
          reader.offset = stop;
          break;
        }
        case 58: {
          const stop = reader.delimitedEnd();
          this.callerContextAt = reader.offset;
          this.callerContextLength = stop - reader.offset;
          reader.offset = stop;
          break;
        }
        case 64: {
          const seen = reader.varint64Signed();
          this.stateId = seen < 0 ? NO_STATE_ID : seen;
          break;
        }
        default:
          reader.skipField(tag & 7);
      }
    }
    if (reader.offset !== end) throw new MalformedBytes('RpcRequestHeaderProto runs past its end');
    if (!hasCallId || this.clientIdLength < 0)
      throw new MalformedBytes('RpcRequestHeaderProto without a call id or client id');
  }

  /** The text of the RPCCallerContextProto that `read` found in `buffer`. This moves the reader. */
  readCallerContext(reader: ByteReader, buffer: Buffer): string {
    const end = this.callerContextAt + this.callerContextLength;
    reader.reset(buffer, this.callerContextAt, end);
    return decodeRPCCallerContextProto(reader, end).context;
  }

  /**
   * The caller's span in the RPCTraceInfoProto that `read` found in `buffer`. This moves the reader. What other tracing
   * systems have written there does not matter.
   */
  readTraceParent(reader: ByteReader, buffer: Buffer): TraceParent | undefined {
    if (this.traceInfoLength === 0) return undefined;
    const end = this.traceInfoAt + this.traceInfoLength;
    reader.reset(buffer, this.traceInfoAt, end);
    try {
      return traceParentFromSpanContext(decodeRPCTraceInfoProto(reader, end).spanContext);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      return undefined;
    }
  }
}

/**
 * Writes RpcRequestHeaderProto with its length before it, with RPC_PROTOCOL_BUFFER and RPC_FINAL_PACKET.
 * @param spanContext the span for which the call is made, if it is traced
 */
export function writeRequestHeader(
  writer: ByteWriter,
  callId: number,
  clientId: Uint8Array,
  retryCount: number,
  stateId: number,
  callerContext: string | undefined,
  spanContext?: Uint8Array,
): void {
  const at = writer.beginDelimited();
  writer.uint16(0x0802);
  writer.uint16(0x1000);
  writer.uint8(24);
  writer.zigzag32(callId);
  writer.uint8(34);
  writer.delimited(clientId);
  writer.uint8(40);
  writer.zigzag32(retryCount);
  if (spanContext !== undefined) {
    writer.uint8(50);
    const inner = writer.beginDelimited();
    writer.uint8(26);
    writer.delimited(spanContext);
    writer.endDelimited(inner);
  }
  if (callerContext !== undefined) {
    writer.uint8(58);
    const inner = writer.beginDelimited();
    writer.uint8(10);
    writer.string(callerContext);
    writer.endDelimited(inner);
  }
  if (stateId >= 0) {
    writer.uint8(64);
    writer.varint64(stateId);
  }
  writer.endDelimited(at);
}

/** An error in the form of RpcResponseHeaderProto. */
export interface ResponseError {
  /** RpcStatusProto: 1 is ERROR, 2 is FATAL, which also ends the connection. */
  readonly status: 1 | 2;
  readonly javaClass: string;
  readonly message: string;
  /** RpcErrorCodeProto. */
  readonly detail: number;
  readonly subcode?: string | undefined;
}

/** Of the field `rfsSubcode`. */
const SUBCODE_TAG = (1001 << 3) | 2;

/** Writes RpcResponseHeaderProto with its length before it. A negative `stateId` is left out. */
export function writeResponseHeader(
  writer: ByteWriter,
  callId: number,
  clientId: Uint8Array,
  retryCount: number,
  stateId: number,
  error: ResponseError | null,
): void {
  const at = writer.beginDelimited();
  writer.uint8(8);
  writer.varint32(callId >>> 0);
  writer.uint16(0x1000 | (error === null ? 0 : error.status));
  writer.uint16(0x1800 | RPC_VERSION);
  if (error !== null) {
    writer.uint8(34);
    writer.string(error.javaClass);
    writer.uint8(42);
    writer.string(error.message);
    writer.uint8(48);
    writer.varint32(error.detail);
  }
  writer.uint8(58);
  writer.delimited(clientId);
  writer.uint8(64);
  writer.zigzag32(retryCount);
  if (stateId >= 0) {
    writer.uint8(72);
    writer.varint64(stateId);
  }
  if (error?.subcode !== undefined) {
    writer.varint32(SUBCODE_TAG);
    writer.string(error.subcode);
  }
  writer.endDelimited(at);
}

/** Reads RpcResponseHeaderProto into one reusable object. */
export class ResponseHeaderView {
  /** Signed, as the caller uses it. */
  callId = 0;
  /** RpcStatusProto. */
  status = 0;
  stateId = NO_STATE_ID;
  private classAt = 0;
  private classLength = 0;
  private messageAt = 0;
  private messageLength = 0;
  private subcodeAt = 0;
  private subcodeLength = 0;

  /** Reads from the reader's offset to `end`. Throws MalformedBytes, also when a required field is missing. */
  read(reader: ByteReader, end: number): void {
    this.stateId = NO_STATE_ID;
    this.classLength = 0;
    this.messageLength = 0;
    this.subcodeLength = 0;
    let seen = 0;
    while (reader.offset < end) {
      const tag = reader.varint32();
      switch (tag) {
        case 8:
          this.callId = reader.varint32() | 0;
          seen |= 1;
          break;
        case 16:
          this.status = reader.varint32();
          seen |= 2;
          break;
        case 34: {
          const stop = reader.delimitedEnd();
          this.classAt = reader.offset;
          this.classLength = stop - reader.offset;
          reader.offset = stop;
          break;
        }
        case 42: {
          const stop = reader.delimitedEnd();
          this.messageAt = reader.offset;
          this.messageLength = stop - reader.offset;
          reader.offset = stop;
          break;
        }
        case SUBCODE_TAG: {
          const stop = reader.delimitedEnd();
          this.subcodeAt = reader.offset;
          this.subcodeLength = stop - reader.offset;
          reader.offset = stop;
          break;
        }
        case 72:
          this.stateId = reader.varint64Signed();
          break;
        default:
          reader.skipField(tag & 7);
      }
    }
    if (reader.offset !== end) throw new MalformedBytes('RpcResponseHeaderProto runs past its end');
    if (seen !== 3) throw new MalformedBytes('RpcResponseHeaderProto without a call id or status');
  }

  /** The class or the message of the exception, from the buffer that was read. */
  text(buffer: Buffer, which: 'class' | 'message'): string {
    return which === 'class'
      ? buffer.toString('utf8', this.classAt, this.classAt + this.classLength)
      : buffer.toString('utf8', this.messageAt, this.messageAt + this.messageLength);
  }

  /** The subcode of the exception, from the buffer that was read; empty without one. */
  subcode(buffer: Buffer): string {
    return buffer.toString('utf8', this.subcodeAt, this.subcodeAt + this.subcodeLength);
  }
}

/** The RpcErrorCodeProto for a call that is not in the table of methods. */
export function toRpcErrorCode(code: string): number {
  if (code === 'RpcNoSuchMethodException') return ErrorCode.ERROR_NO_SUCH_METHOD;
  return code === 'VersionMismatch' ? ErrorCode.ERROR_RPC_VERSION_MISMATCH : ErrorCode.ERROR_NO_SUCH_PROTOCOL;
}

/** True when the bytes of `buffer` at `at` equal `known`. */
export function equalsByteRange(known: Uint8Array, buffer: Buffer, at: number, length: number): boolean {
  if (known.length !== length) return false;
  for (let i = 0; i < length; i++) if (known[i] !== buffer[at + i]) return false;
  return true;
}
