import { type Failure, isFailure } from '@rfs/base/failure';
import type { CallContext, ClientMethod, ReplySink, RequestOf, ResponseOf } from '@rfs/protocol/service';
import {
  type Caller,
  type CommandKind,
  type InodeTree,
  liveOrSnapshotTreeAt,
  type PathDependencyScope,
  type StateMachine,
} from '../namespace/index.js';
import type { AuditRule } from './audit/rule.js';

/** Runs the remaining stages of a call (node/services/call-path.ts). `sink` gets exactly one response. */
export type ServeCall = (
  method: ClientMethod,
  request: unknown,
  context: CallContext,
  sink: ReplySink<unknown>,
) => void;

/** What the layers above the handlers know about a method of ClientProtocol. */
export interface CallTraits<Request = unknown, Response = unknown> {
  readonly route: CallRouteKind;
  readonly target: CallFederationScope | ((request: Request) => CallTargetInode);
  readonly audit: AuditRule<Request, Response> | 'NONE';
  /** Served to everybody even while the access policies are not loaded. It must not touch the namespace. */
  readonly needsNoPolicies?: boolean;
}

/** The declaration of a method. `routing/calls.ts` has the table of all. */
export interface CallDeclaration<M extends ClientMethod, Deps> extends CallTraits<RequestOf<M>, ResponseOf<M>> {
  /**
   * Lets worker threads serve the call too. It must be a `COORDINATED` or `LOCATIONS` read of `frequentReadCalls`,
   * whose handler responds before it returns. If it needs locations, a worker runs it twice: first only to learn the blocks.
   */
  readonly onWorkers?: { readonly needsLocations: (request: RequestOf<M>) => boolean };
  readonly handler: CallHandler<M, Deps>;
}

/** The calls of one subject. `Deps` names what their handlers need; `unknown` if they need nothing. */
export type CallDeclarations<Deps> = { readonly [M in ClientMethod]?: CallDeclaration<M, Deps> };

/**
 * Responds to a call exactly once. All arguments stay valid after it returns. A handler that misses a row of a remote
 * store is run again, so it must not respond or propose before its last read.
 * @param resume runs the next step of a handler that has waited, if that step reads the namespace. The same rule
 * applies
 */
export type CallHandler<M extends ClientMethod, Deps> = (
  deps: Deps,
  request: RequestOf<M>,
  context: CallContext,
  caller: Caller,
  sink: ReplySink<ResponseOf<M>>,
  resume: (step: () => void) => void,
) => void;

/**
 * Which namenode of a nameservice serves a call (ClientProtocol's @ReadOnly and @AtMostOnce, HDFS-12943).
 * - `ANYWHERE`: any namenode, with its present state.
 * - `COORDINATED`: any namenode that has applied what the client has seen. Without a state id the read is linearizable.
 * - `LOCATIONS`: the same, but a follower that lacks the locations of a block forwards the call.
 * - `NEWEST`: any namenode, with a linearizable read.
 * - `LEADER`: the leader. The call only reads, or HDFS's standbys accept it too, so every copy of it is served.
 * - `CHANGE`: the leader, which executes only one copy of a hedged call.
 * - `AT_MOST_ONCE`: a change that is sent again only with a call id, by which the retry cache recognizes it.
 */
export type CallRouteKind = 'ANYWHERE' | 'COORDINATED' | 'LOCATIONS' | 'NEWEST' | 'LEADER' | 'CHANGE' | 'AT_MOST_ONCE';

/**
 * Which nameservice of a federation serves a call that is not about one inode.
 * - `ANY`: the nameservice that received the call.
 * - `ALL`: each returns a partial result, and `federation/calls/scatter-gather-handlers.ts` merges them.
 * - `ROOT`: the root nameservice, which alone has the state.
 * - `SHARED`: the root nameservice, which propagates the change to all others.
 */
export type CallFederationScope = 'ANY' | 'ALL' | 'ROOT' | 'SHARED';

/**
 * The inode that a call concerns. In a federation, its owner serves the call. An id takes precedence over a path, which
 * may be outdated.
 */
export interface CallTargetInode {
  readonly path?: string | undefined;
  readonly inodeId?: number | undefined;
  readonly blockId?: number;
  readonly reach: PathDependencyScope;
}

/** A read of the entry at `src`. `command` is its name in the audit log. */
export function pathReadCallTraits(
  command: string,
  route: CallRouteKind = 'COORDINATED',
): CallTraits<{ readonly src: string }> {
  return {
    route,
    target: ({ src }) => ({ path: src, reach: 'ENTRY' }),
    audit: { command, source: ({ src }) => src },
  };
}

/** A change of the attributes of `src`. `command` is its name in the audit log. */
export function attributeChangeCallTraits(
  command: string,
  route: CallRouteKind = 'CHANGE',
): CallTraits<{ readonly src: string }> {
  return {
    route,
    target: ({ src }) => ({ path: src, reach: 'ATTRIBUTES' }),
    audit: { command, source: ({ src }) => src, shown: 'SOURCE' },
  };
}

/** The tree in which a path must be read: the live tree, or that of a snapshot. */
export function liveOrSnapshotTreeFor(
  { machine }: { readonly machine: Pick<StateMachine, 'tree'> },
  path: string,
): InodeTree {
  return liveOrSnapshotTreeAt(machine.tree, path);
}

/** Responds with the result of a read, or with its refusal. */
export function replyWith<Found, Response>(
  sink: ReplySink<Response>,
  found: Found | Failure,
  respond: (found: Found) => Response,
): void {
  if (isFailure(found)) sink.fail(found);
  else sink.reply(respond(found));
}

/**
 * Refuses a change during startup safe mode. `what` describes the change in HDFS's wording.
 * @param call the call and the kind of command that it proposes. It passes if the retry cache has its response
 */
export type StartupSafeModeCheck = (
  what: () => string,
  call?: { readonly context: CallContext; readonly kind: CommandKind },
) => Failure | undefined;
