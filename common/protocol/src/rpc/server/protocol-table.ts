import { assert } from '@rfs/base/assert';
import { type ByteReader, MalformedBytes } from '@rfs/base/bytes';
import { failure, type HdfsFailure } from '../../exceptions/index.js';
import { decodeRequestHeaderProto } from '../../messages/index.js';
import type { ServicePolicy } from '../../users/index.js';
import { DEFAULT_REQUEST_BYTES, type MessageOf, type Protocol, type RpcMethodSet } from '../protocol.js';
import type { RpcCall, RpcMethodEntry } from './call.js';

type Handler<Method extends RpcMethodSet[string]> = (
  call: RpcCall<MessageOf<Method['response']>>,
  request: MessageOf<Method['request']>,
) => void;

/** A handler for only the callers whom `policy` accepts. */
interface Restricted<Handle> {
  readonly policy: ServicePolicy;
  readonly handle: Handle;
}

/** The handlers for the methods of a protocol. A method without a handler fails with RpcNoSuchMethodException. */
export type RpcHandlers<Methods extends RpcMethodSet> = {
  readonly [Name in keyof Methods]?: Handler<Methods[Name]> | Restricted<Handler<Methods[Name]>>;
};

/** The same calls, but only for callers whom `policy` accepts. The requests of others are not decoded. */
export function withAuthorization<Methods extends RpcMethodSet>(
  policy: ServicePolicy,
  handlers: RpcHandlers<Methods>,
): RpcHandlers<Methods> {
  const restricted = Object.entries(handlers).map(([name, handle]) => {
    assert(typeof handle === 'function', `${name} has a policy already`);
    return [name, { policy, handle }];
  });
  return Object.fromEntries(restricted);
}

const CACHE_SLOTS = 256;
/** RequestHeaderProto has only two names and a number. */
const MAX_METHOD_HEADER_BYTES = 1024;

/**
 * The methods that a server implements. Looking one up needs no string: the RequestHeaderProto for a method always has
 * the same bytes. So they are compared with bytes seen before, and decoded only when they are new.
 */
export class ProtocolTable {
  private readonly versions = new Map<string, number>();
  private readonly entries = new Map<string, Map<string, RpcMethodEntry>>();
  private readonly cachedBytes: (Buffer | null)[] = new Array(CACHE_SLOTS).fill(null);
  private readonly cachedEntries: (RpcMethodEntry | HdfsFailure | null)[] = new Array(CACHE_SLOTS).fill(null);

  /** The names of the protocols. */
  get protocols(): Iterable<string> {
    return this.versions.keys();
  }

  /** Adds the methods of a protocol. They replace those of an earlier protocol with the same name. */
  add<Methods extends RpcMethodSet>(protocol: Protocol<Methods>, handlers: RpcHandlers<Methods>): this {
    const methods = new Map<string, RpcMethodEntry>();
    for (const name in protocol.largeRequests)
      assert(name in protocol.methods, `${protocol.name} has no method ${name}`);
    for (const [name, { request, response }] of Object.entries(protocol.methods)) {
      const given = handlers[name] as RpcMethodEntry['handle'] | Restricted<RpcMethodEntry['handle']> | undefined;
      if (given === undefined) continue;
      const { policy, handle } = typeof given === 'function' ? { policy: undefined, handle: given } : given;
      const keepsBytes = protocol.keepsBytes?.includes(name) === true;
      const maxRequestBytes = protocol.largeRequests?.[name] ?? DEFAULT_REQUEST_BYTES;
      methods.set(name, {
        protocol: protocol.name,
        name,
        request,
        response,
        keepsBytes,
        maxRequestBytes,
        policy,
        handle,
      });
    }
    this.versions.set(protocol.name, protocol.version);
    this.entries.set(protocol.name, methods);
    this.cachedBytes.fill(null);
    this.cachedEntries.fill(null);
    return this;
  }

  /** A method that was added. */
  entryOf<Methods extends RpcMethodSet>(protocol: Protocol<Methods>, name: keyof Methods & string): RpcMethodEntry {
    const entry = this.entries.get(protocol.name)?.get(name);
    assert(entry !== undefined, `${name} has no handler`);
    return entry;
  }

  /** The methods that are declared to have large requests, of at least this many bytes. */
  methodsAccepting(requestBytes: number): RpcMethodEntry[] {
    const all = [...this.entries.values()].flatMap((methods) => [...methods.values()]);
    return all.filter(
      ({ maxRequestBytes }) => maxRequestBytes > DEFAULT_REQUEST_BYTES && maxRequestBytes >= requestBytes,
    );
  }

  /** Lets `listener` see each call of a method that was added, before its handler gets it. */
  before<Methods extends RpcMethodSet, Name extends keyof Methods & string>(
    protocol: Protocol<Methods>,
    name: Name,
    listener: Handler<Methods[Name]>,
  ): void {
    const entry = this.entryOf(protocol, name);
    const handle: RpcMethodEntry['handle'] = (call, request) => {
      (listener as RpcMethodEntry['handle'])(call, request);
      entry.handle(call, request);
    };
    this.entries.get(protocol.name)?.set(name, { ...entry, handle });
    this.cachedBytes.fill(null);
  }

  /**
   * Finds the method named by the RequestHeaderProto at the reader's offset, which has its length before it. Afterwards
   * the reader is behind it. If there is no such method, returns the failure for the client. Throws MalformedBytes.
   */
  find(reader: ByteReader): RpcMethodEntry | HdfsFailure {
    const end = reader.delimitedEnd();
    const start = reader.offset;
    const buffer = reader.buffer;
    const length = end - start;
    if (length > MAX_METHOD_HEADER_BYTES) throw new MalformedBytes('RequestHeaderProto is too long');
    // The name of the method comes first. A few of its bytes are enough to distinguish most methods.
    const slot =
      length < 8
        ? 0
        : (length * 31 +
            (buffer[start + 2] as number) * 7 +
            (buffer[start + 5] as number) * 13 +
            (buffer[start + 1 + (buffer[start + 1] as number)] ?? 0) * 3) &
          (CACHE_SLOTS - 1);
    const cached = this.cachedBytes[slot] as Buffer | null;
    if (cached !== null && sameBytes(cached, buffer, start, length)) {
      reader.offset = end;
      return this.cachedEntries[slot] as RpcMethodEntry | HdfsFailure;
    }
    const found = this.lookUp(reader, end);
    // A refusal is kept too, because a worker's table lacks all the methods that it relays.
    this.cachedBytes[slot] = Buffer.from(buffer.subarray(start, end));
    this.cachedEntries[slot] = found;
    return found;
  }

  private lookUp(reader: ByteReader, end: number): RpcMethodEntry | HdfsFailure {
    const header = decodeRequestHeaderProto(reader, end);
    const protocol = header.declaringClassProtocolName;
    const version = this.versions.get(protocol);
    if (version === undefined) return failure('RpcNoSuchProtocolException', `Unknown protocol: ${protocol}`);
    if (header.clientProtocolVersion !== version) {
      return failure(
        'VersionMismatch',
        `Protocol ${protocol} version mismatch. (client = ${header.clientProtocolVersion}, server = ${version})`,
      );
    }
    const entry = this.entries.get(protocol)?.get(header.methodName);
    return (
      entry ??
      failure('RpcNoSuchMethodException', `Unknown method ${header.methodName} called on ${protocol} protocol.`)
    );
  }
}

/**
 * Reads the request of `entry`, which has its length before it and must end where the reader ends. If the request keeps
 * views of the bytes and they are not in the frame's `own` memory, they are copied first. Throws MalformedBytes.
 */
export function readRpcRequestMessage(entry: RpcMethodEntry, reader: ByteReader, own: boolean): unknown {
  if (entry.keepsBytes && !own) reader.copyRest();
  const end = reader.delimitedEnd();
  if (end !== reader.end) throw new MalformedBytes(`${reader.end - end} bytes after ${entry.request.name}`);
  return entry.request.decode(reader, end);
}

function sameBytes(known: Buffer, buffer: Buffer, start: number, length: number): boolean {
  if (known.length !== length) return false;
  for (let i = 0; i < length; i++) if (known[i] !== buffer[start + i]) return false;
  return true;
}
