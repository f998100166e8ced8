import { ByteWriter, type Codec } from '@rfs/base/bytes';
import type { Random } from '@rfs/base/env';
import { RandomRequestGenerator } from '@rfs/protocol/fuzzing';
import {
  type ExtendedBlockProto,
  encodeIpcConnectionContextProto,
  encodeRequestHeaderProto,
  encodeRpcRequestHeaderProto,
  encodeRpcSaslProto,
  type RpcSaslProto,
  type StorageInfoProto,
} from '@rfs/protocol/messages';
import { type Protocol, protocols, type RpcMethodSet } from '@rfs/protocol/rpc';
import { type FuzzConversation, lengthPrefixedFrame, writeVarintDelimited } from './fuzzer.js';
import { mutateBytes } from './mutate.js';
import { writeRandomProtobufMessage } from './random-message.js';

const MAGIC = [0x68, 0x72, 0x70, 0x63, 9, 0];
const NO_AUTHENTICATION = 0;
const SASL = 0xdf;
const CONTEXT_CALL_ID = -3;
const SASL_CALL_ID = -33;
const MAX_FRAMES = 5;
const DIRECTORY = { perm: 0o755 };

type AnyProtocol = Protocol<RpcMethodSet>;

/** The protocols that namenodes and datanodes serve on their ports. */
export const servedRpcProtocols: Readonly<Record<'namenode' | 'datanode', readonly AnyProtocol[]>> = {
  namenode: Object.values(protocols).filter(
    ({ name }) => !name.includes('ClientDatanode') && !name.includes('InterData'),
  ),
  datanode: [protocols.clientDatanode, protocols.interDatanode, protocols.protocolInfo],
};
/** Calls that would stop the daemon under test. */
const LEFT_OUT: ReadonlySet<string> = new Set(['shutdownDatanode']);

/** Real values, so that requests are not all rejected at once. */
export interface ValidRequestValues {
  /** A block that exists in the filesystem. */
  readonly block: ExtendedBlockProto;
  /** The namespace that a registering datanode names. */
  readonly storageInfo: StorageInfoProto;
}

/** Conversations on an RPC port: mostly correct, with errors in some places. */
export class RpcFuzzer {
  private readonly protocols: readonly AnyProtocol[];
  private readonly sense: ValidRequestValues;

  constructor(protocols: readonly AnyProtocol[], sense: ValidRequestValues) {
    this.protocols = protocols;
    this.sense = sense;
  }

  conversation(random: Random): FuzzConversation {
    const requestsSasl = random.below(10) === 0;
    const hello = Buffer.from([...MAGIC, requestsSasl ? SASL : NO_AUTHENTICATION]);
    const context = lengthPrefixedFrame((writer) => {
      writeHeader(writer, CONTEXT_CALL_ID, random);
      writeVarintDelimited(writer, (w) =>
        encodeIpcConnectionContextProto(w, {
          userInfo: { effectiveUser: random.below(4) === 0 ? 'fuzz' : 'root' },
          protocol: protocols.client.name,
        }),
      );
    });
    const start = requestsSasl ? [hello, sasl(random), context] : [hello, context];
    const pieces = random.below(25) === 0 ? start.map((piece) => mutateBytes(random, piece)) : start;
    const frames = 1 + random.below(MAX_FRAMES);
    for (let callId = 0; callId < frames; callId++) pieces.push(this.call(random, callId));
    return { pieces, frames };
  }

  private call(random: Random, callId: number): Buffer {
    const chance = random.below(10);
    const isReal = chance < 6 && this.protocols.includes(protocols.client);
    const { protocol, name, body } = isReal ? this.real(random) : this.declared(random);
    const whole = (content: (writer: ByteWriter) => void): Buffer =>
      lengthPrefixedFrame((writer) => {
        writeHeader(writer, random.below(50) === 0 ? -random.below(40) : callId, random);
        writeVarintDelimited(writer, (w) =>
          encodeRequestHeaderProto(w, {
            methodName: random.below(40) === 0 ? 'noSuchMethod' : name,
            declaringClassProtocolName: random.below(40) === 0 ? 'no.such.Protocol' : protocol.name,
            clientProtocolVersion: random.below(40) === 0 ? random.uint32() : 1,
          }),
        );
        content(writer);
      });
    // Usually only the body is damaged, because an error before the body makes the server close the connection.
    if (chance < 3) return whole((writer) => writer.delimited(body));
    if (chance < 9) return whole((writer) => writer.delimited(chance < 5 ? mutateBytes(random, body) : body));
    return mutateBytes(
      random,
      whole((writer) => writer.delimited(body)),
    );
  }

  /**
   * Any call of any protocol: a random request of the declared type with some real values, or a message of no declared
   * type.
   */
  private declared(random: Random): { protocol: AnyProtocol; name: string; body: Buffer } {
    const protocol = this.protocols[random.below(this.protocols.length)] as AnyProtocol;
    const names = Object.keys(protocol.methods).filter((name) => !LEFT_OUT.has(name));
    const name = names[random.below(names.length)] as string;
    if (random.below(4) > 0) {
      const body = new RandomRequestGenerator(protocol, random).bytes(name, (values) => this.amend(random, values));
      return { protocol, name, body: Buffer.from(body) };
    }
    const writer = new ByteWriter();
    writeRandomProtobufMessage(writer, random);
    return { protocol, name, body: writer.copy() };
  }

  private amend(random: Random, values: Record<string, unknown>): void {
    const { block, storageInfo } = this.sense;
    for (const [name, value] of Object.entries(values)) {
      if (random.below(4) === 0) continue;
      if (name === 'clientName' || name === 'holder') values[name] = `fuzz-${random.below(5)}`;
      else if (name === 'src' || name === 'path') values[name] = `/fuzz/${random.below(50)}`;
      else if (typeof value !== 'object' || value === null) continue;
      else if ('poolId' in value) values[name] = block;
      else if (name === 'registration' && 'datanodeID' in value) {
        const datanodeID = { ...(value.datanodeID as object), datanodeUuid: `fuzz-${random.below(5)}` };
        values[name] = { ...value, storageInfo, datanodeID };
      }
    }
  }

  private real(random: Random): { protocol: AnyProtocol; name: string; body: Buffer } {
    const { block } = this.sense;
    const src = `/fuzz/${random.below(50)}`;
    const dst = `/fuzz/${random.below(50)}/${random.below(3)}`;
    const clientName = `fuzz-${random.below(5)}`;
    const requests = {
      getFileInfo: { src },
      getListing: { src: '/fuzz', startAfter: random.bytes(random.below(4)), needLocation: random.below(2) === 0 },
      getBlockLocations: { src: '/fuzz/real', offset: random.below(1000), length: random.uint32() },
      mkdirs: { src: dst, masked: DIRECTORY, createParent: random.below(2) === 0 },
      create: {
        ...{ src, masked: DIRECTORY, clientName, createFlag: 1 + random.below(4), createParent: true },
        ...{ replication: 1 + random.below(3), blockSize: 1 << 20, cryptoProtocolVersion: [] },
      },
      addBlock: { src, clientName, previous: block, excludeNodes: [], favoredNodes: [], flags: [] },
      complete: { src, clientName, last: block },
      abandonBlock: { b: block, src, holder: clientName },
      rename2: { src, dst, overwriteDest: random.below(2) === 0 },
      delete: { src, recursive: true },
      setTimes: { src, mtime: random.uint32(), atime: -1 },
      renewLease: { clientName, namespaces: [] },
      updateBlockForPipeline: { block, clientName },
      getContentSummary: { path: '/fuzz' },
      truncate: { src: '/fuzz/real', newLength: random.uint32(), clientName },
      append: { src, clientName, flag: 4 },
    } as const;
    const names = Object.keys(requests) as (keyof typeof requests)[];
    const name = names[random.below(names.length)] as (typeof names)[number];
    const writer = new ByteWriter();
    (protocols.client.methods[name].request as Codec<unknown>).encode(writer, requests[name]);
    return { protocol: protocols.client, name, body: writer.copy() };
  }
}

/** The SASL message of a client that wants to authenticate. No server would accept it. */
function sasl(random: Random): Buffer {
  return lengthPrefixedFrame((writer) => {
    writeHeader(writer, SASL_CALL_ID, random);
    writeVarintDelimited(writer, (w) =>
      encodeRpcSaslProto(w, {
        state: random.below(6) as RpcSaslProto['state'],
        token: random.bytes([0, 1, 32, 64][random.below(4)] as number),
        auths: random.below(2) === 0 ? [] : [{ method: 'MEMBER', mechanism: 'RFS-HMAC-SHA256' }],
      }),
    );
  });
}

function writeHeader(writer: ByteWriter, callId: number, random: Random): void {
  const header = { rpcKind: 2, rpcOp: 0, callId, clientId: random.bytes(16), retryCount: random.below(3) - 1 } as const;
  writeVarintDelimited(writer, (w) => encodeRpcRequestHeaderProto(w, header));
}
