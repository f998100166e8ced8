import { type Address, parseAuthority } from '@rfs/base/address';
import { type Failure, isFailure, orThrow } from '@rfs/base/failure';
import { refusalError } from '@rfs/protocol/exceptions';
import { RfsMoveKindProto } from '@rfs/protocol/messages';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { CallDeclarations, CallHandler } from '../clients/index.js';
import { checkPathLength, checkSuperuser } from '../namespace/index.js';
import { runTask, type Task } from '../runtime/index.js';

/** The administrative operations of a federation's coordinator. */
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

/** The member port is the RPC port plus 1, so the RPC port cannot be 65535. */
const MAX_RPC_PORT = 65_534;

const MOVE_COMMANDS = {
  [RfsMoveKindProto.MOVE]: 'moveSubtree',
  [RfsMoveKindProto.MERGE]: 'mergeSubtree',
  [RfsMoveKindProto.SPREAD]: 'spreadDirectory',
};

/** Declares an idempotent call from a superuser to the federation's coordinator. */
function coordinated<M extends ClientMethod>(
  work: (admin: FederationAdmin, request: RequestOf<M>, user: string) => Task<ResponseOf<M>>,
): CallHandler<M, FederationCallDeps> {
  return (deps, request, _context, caller, sink) => {
    const admin = checkSuperuser(caller) ?? deps.federationAdmin();
    if (isFailure(admin)) sink.fail(admin);
    else
      runTask(work(admin, request, caller.user), (result) =>
        isFailure(result) ? sink.fail(result) : sink.reply(result),
      );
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
      destination: (_request, response) => response?.name,
    },
    handler: coordinated(function* (admin, { address }, user) {
      const { host = '', port = 0 } = parseAuthority(address) ?? {};
      if (port > 0 && port <= MAX_RPC_PORT) return { name: yield* admin.add({ host, port }, user) };
      throw refusalError('HadoopIllegalArgumentException', `${address} is not the host:port of a namenode`);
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
    handler: coordinated(function* (admin, request, user) {
      orThrow(checkPathLength(request.path, 'move'));
      return { id: yield* admin.move(request, user) };
    }),
  },
  // The next two calls must be served in safe mode, in which a change would only wait.
  rfsRemoveNameservice: {
    route: 'LEADER',
    target: 'ROOT',
    audit: { command: 'removeNameservice', source: ({ name }) => name },
    handler: coordinated((admin, request, user) => admin.remove(request, user)),
  },
  rfsRecoverFederation: {
    route: 'LEADER',
    target: 'ROOT',
    audit: { command: ({ isConfirmed }) => (isConfirmed ? 'recoverFederation' : 'checkFederation') },
    handler: coordinated((admin, { isConfirmed, offset }) => admin.recover(isConfirmed, offset)),
  },
  rfsFollowAdvice: {
    route: 'CHANGE',
    target: 'ROOT',
    audit: { command: 'followAdvice', source: ({ id }) => id },
    handler: coordinated(function* (admin, { id }, user) {
      yield* admin.follow(id, user);
      return {};
    }),
  },
  rfsCancelMove: {
    route: 'CHANGE',
    target: 'ROOT',
    audit: { command: 'cancelMove', source: ({ id }) => String(id) },
    handler: coordinated(function* (admin, { id }) {
      yield* admin.cancel(id);
      return {};
    }),
  },
} satisfies CallDeclarations<FederationCallDeps>;
