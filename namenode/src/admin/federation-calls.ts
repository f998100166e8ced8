import { type Address, parseAuthority } from '@rfs/base/address';
import { type Failure, FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { RfsMoveKindProto } from '@rfs/protocol/messages';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { Calls, Handler } from '../clients/index.js';
import { checkPathLength, checkSuperuser } from '../namespace/index.js';
import { run, type Task } from '../runtime/index.js';

/** What operators can ask of the coordinator of a federation. */
export interface FederationAdmin {
  /** @param hasPaths false leaves out everything that names a path */
  status(hasPaths: boolean): ResponseOf<'rfsFederationStatus'>;
  /** Returns the name of the nameservice to which the namenode at this RPC address belongs. */
  add(namenode: Address, user: string): Task<string>;
  /** Returns the id of the move. */
  move(request: RequestOf<'rfsMove'>, user: string): Task<number>;
  remove(request: RequestOf<'rfsRemoveNameservice'>, user: string): Task<ResponseOf<'rfsRemoveNameservice'>>;
  recover(isConfirmed: boolean, offset?: number): Task<ResponseOf<'rfsRecoverFederation'>>;
  cancel(moveId: number): Task<unknown>;
  follow(adviceId: string, user: string): Task<unknown>;
}

export interface FederationCallDeps {
  /** StandbyException if this namenode is not the coordinator. */
  readonly federationAdmin: () => FederationAdmin | Failure;
}

/** The member port is the next one. */
const MAX_RPC_PORT = 65_534;

const MOVE_COMMANDS = {
  [RfsMoveKindProto.MOVE]: 'moveSubtree',
  [RfsMoveKindProto.MERGE]: 'mergeSubtree',
  [RfsMoveKindProto.SPREAD]: 'spreadDirectory',
};

/** A superuser's request to the coordinator. Repeating it does no harm. */
function order<M extends ClientMethod>(
  work: (admin: FederationAdmin, request: RequestOf<M>, user: string) => Task<ResponseOf<M>>,
): Handler<M, FederationCallDeps> {
  return (deps, request, _context, caller, sink) => {
    const admin = checkSuperuser(caller) ?? deps.federationAdmin();
    if (isFailure(admin)) sink.fail(admin);
    else
      run(work(admin, request, caller.user), (result) => (isFailure(result) ? sink.fail(result) : sink.reply(result)));
  };
}

/** The calls of `rfs federation`. */
export const federationCalls = {
  rfsFederationStatus: {
    route: 'LEADER',
    target: 'ROOT',
    audit: 'NONE',
    handler: (deps, _request, _context, caller, sink) => {
      const admin = deps.federationAdmin();
      if (isFailure(admin)) sink.fail(admin);
      else sink.reply(admin.status(checkSuperuser(caller) === undefined));
    },
  },
  rfsAddNameservice: {
    route: 'CHANGE',
    target: 'ROOT',
    audit: {
      command: 'addNameservice',
      source: ({ address }) => address,
      destination: (_request, answer) => answer?.name,
    },
    handler: order(function* (admin, { address }, user) {
      const { host = '', port = 0 } = parseAuthority(address) ?? {};
      if (port > 0 && port <= MAX_RPC_PORT) return { name: yield* admin.add({ host, port }, user) };
      throw new FailureError(
        failure('HadoopIllegalArgumentException', `${address} is not the host:port of a namenode`),
      );
    }),
  },
  rfsMove: {
    route: 'CHANGE',
    target: 'ROOT',
    audit: {
      command: ({ kind }) => MOVE_COMMANDS[kind],
      source: ({ path }) => path,
      destination: ({ nameservice }) => nameservice,
    },
    handler: order(function* (admin, request, user) {
      orThrow(checkPathLength(request.path, 'move'));
      return { id: yield* admin.move(request, user) };
    }),
  },
  // These two must be answered in safe mode, in which a change would only wait.
  rfsRemoveNameservice: {
    route: 'LEADER',
    target: 'ROOT',
    audit: { command: 'removeNameservice', source: ({ name }) => name },
    handler: order((admin, request, user) => admin.remove(request, user)),
  },
  rfsRecoverFederation: {
    route: 'LEADER',
    target: 'ROOT',
    audit: { command: ({ isConfirmed }) => (isConfirmed ? 'recoverFederation' : 'checkFederation') },
    handler: order((admin, { isConfirmed, offset }) => admin.recover(isConfirmed, offset)),
  },
  rfsFollowAdvice: {
    route: 'CHANGE',
    target: 'ROOT',
    audit: { command: 'followAdvice', source: ({ id }) => id },
    handler: order(function* (admin, { id }, user) {
      yield* admin.follow(id, user);
      return {};
    }),
  },
  rfsCancelMove: {
    route: 'CHANGE',
    target: 'ROOT',
    audit: { command: 'cancelMove', source: ({ id }) => String(id) },
    handler: order(function* (admin, { id }) {
      yield* admin.cancel(id);
      return {};
    }),
  },
} satisfies Calls<FederationCallDeps>;
