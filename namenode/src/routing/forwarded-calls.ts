import { ByteReader, ByteWriter, type Codec, MalformedBytes } from '@rfs/base/bytes';
import type { Failure } from '@rfs/base/failure';
import type { Span } from '@rfs/base/tracing';
import { failure } from '@rfs/protocol/exceptions';
import { protocols } from '@rfs/protocol/rpc';
import { parseQop } from '@rfs/protocol/sasl';
import {
  type AuthMethod,
  type CallContext,
  type ClientMethod,
  encodeResponse,
  NO_STATE_ID,
  type ReplySink,
} from '@rfs/protocol/service';
import type { ServeCall } from '../clients/index.js';
import type { RaftGroup } from '../consensus/replicator/index.js';
import type { ForwardedAccessesProto, ForwardedCallProto, ForwardedResponseProto } from '../generated/forward.js';
import { NOT_A_MEMBER_CODE } from './forward-protocol.js';
import { receivingNamenodeId } from './hedging/index.js';

/** Records files that were read and whose access time must be updated. */
export interface AccessTimeSink {
  addRemote(inodeIds: readonly number[]): void;
}

/** The leader's side of forwarding: it handles the calls that other namenodes of the group forward. */
export class ForwardedCallHandler {
  private readonly group: Pick<RaftGroup, 'members'>;
  private readonly proceed: ServeCall;
  private readonly accesses: AccessTimeSink;
  private readonly clusterId: () => string;
  private readonly writer = new ByteWriter(1024);

  constructor(
    group: Pick<RaftGroup, 'members'>,
    proceed: ServeCall,
    accesses: AccessTimeSink,
    clusterId: () => string,
  ) {
    this.group = group;
    this.proceed = proceed;
    this.accesses = accesses;
    this.clusterId = clusterId;
  }

  /**
   * Handles the call as if its client had called this namenode.
   * @param span undefined when the call is not traced
   */
  forward(forwarded: ForwardedCallProto, sink: ReplySink<ForwardedResponseProto>, span?: Span): void {
    const rejection = this.refusalOf(forwarded);
    if (rejection === undefined) this.accept(forwarded, sink, span);
    else sink.fail(rejection);
  }

  /** Like `forward`, for a sender that the caller has already verified. */
  accept(forwarded: ForwardedCallProto, sink: ReplySink<ForwardedResponseProto>, span?: Span): void {
    const { methods } = protocols.client;
    if (!Object.hasOwn(methods, forwarded.method)) {
      sink.fail(failure('RpcNoSuchMethodException', `A namenode forwarded the unknown method ${forwarded.method}`));
      return;
    }
    const method = forwarded.method as ClientMethod;
    const codec = methods[method];
    let request: unknown;
    try {
      request = codec.request.decode(new ByteReader(forwarded.request), forwarded.request.length);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      sink.fail(failure('IOException', `A namenode forwarded an invalid request of ${method}: ${error.message}`));
      return;
    }
    const context: CallContext = {
      user: forwarded.user,
      realUser: forwarded.realUser,
      authMethod: (forwarded.authMethod ?? 'SIMPLE') as AuthMethod,
      principal: forwarded.principal,
      groups: forwarded.groups?.names,
      qop: parseQop(forwarded.qop),
      clientId: forwarded.clientId,
      callId: forwarded.callId,
      retryCount: forwarded.retryCount,
      receivingNamenode: receivingNamenodeId(forwarded.member, forwarded.nameservice),
      resendCount: forwarded.resendCount,
      clientAddress: forwarded.clientAddress,
      callerContext: forwarded.callerContext,
      stateId: forwarded.stateId ?? NO_STATE_ID,
      protocol: forwarded.protocol,
      partEpoch: forwarded.partEpoch,
      isPart: forwarded.isPart,
      requestBytes: forwarded.request.length,
      span: span?.set('rfs.method', method),
    };
    const replies = new EncodingSink(sink, codec.response as Codec<unknown>, this.writer);
    this.proceed(method, request, context, replies);
  }

  touchAccessTimes(message: ForwardedAccessesProto): Failure | undefined {
    const rejection = this.refusalOf(message);
    if (rejection === undefined) this.accesses.addRemote(message.inodeIds);
    return rejection;
  }

  /**
   * Only members may assert a caller's identity. Every sender has authenticated with the cluster's secret. A member
   * that does not yet know that it was removed gets a distinct refusal, so that its clients fail over.
   */
  private refusalOf({ clusterId, member }: { clusterId: string; member: number }): Failure | undefined {
    if (clusterId !== this.clusterId()) {
      return failure(
        'AccessControlException',
        `A namenode of cluster ${clusterId} forwarded a call to another cluster`,
      );
    }
    if (this.group.members.some(({ id }) => id === member)) return undefined;
    return failure(NOT_A_MEMBER_CODE, `Member ${member} of cluster ${clusterId} is not a member of this group`);
  }
}

/** Returns a response as encoded bytes, with the state id that it was read from. */
class EncodingSink implements ReplySink<unknown> {
  private readonly sink: ReplySink<ForwardedResponseProto>;
  private readonly codec: Codec<unknown>;
  private readonly writer: ByteWriter;

  constructor(sink: ReplySink<ForwardedResponseProto>, codec: Codec<unknown>, writer: ByteWriter) {
    this.sink = sink;
    this.codec = codec;
    this.writer = writer;
  }

  /** The caller encodes the response before this returns, so one writer is enough for all responses. */
  reply(response: unknown, stateId?: number): void {
    this.writer.reset();
    encodeResponse(this.writer, this.codec, response);
    this.sink.reply({ response: this.writer.written() }, stateId);
  }

  fail(refusal: Failure): void {
    this.sink.fail(refusal);
  }
}
