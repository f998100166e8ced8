import { formatAddress, parseAuthority } from '@rfs/base/address';
import { FailureError, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { Handler, Handlers } from '../clients/index.js';
import { MoveKind } from '../generated/mounts.js';
import { checkPathLength, checkSuperuser } from '../namespace/index.js';
import type { Task } from '../runtime/index.js';
import type { Coordinator } from './coordinator/index.js';
import { type CoordinatedDeps, type FederationLayer, NOT_COORDINATING } from './federation-layer.js';
import { memberAt } from './links/index.js';
import { federationStatus } from './status.js';

/** The member port is the next one. */
const MAX_RPC_PORT = 65_534;

/** A superuser's request to the coordinator. Repeating it does no harm. */
function order<M extends ClientMethod>(
  work: (coordinator: Coordinator, request: RequestOf<M>, user: string, layer: FederationLayer) => Task<ResponseOf<M>>,
): Handler<M, CoordinatedDeps> {
  return (deps, request, _context, caller, sink) => {
    const refusal = checkSuperuser(caller);
    if (refusal !== undefined) {
      sink.fail(refusal);
      return;
    }
    deps.federation().asCoordinator(
      (coordinator) => work(coordinator, request, caller.user, deps.federation()),
      (result) => (isFailure(result) ? sink.fail(result) : sink.reply(result)),
    );
  };
}

/** The calls of `rfs federation`. */
export const operatorCalls: Handlers<CoordinatedDeps> = {
  rfsFederationStatus(deps, _request, _context, caller, sink) {
    const { coordinator, controller, participant } = deps.federation();
    const hasPaths = checkSuperuser(caller) === undefined;
    if (coordinator === undefined) sink.fail(NOT_COORDINATING);
    else
      sink.reply({ ...federationStatus(coordinator, participant, hasPaths), controller: controller?.status(hasPaths) });
  },
  rfsAddNameservice: order<'rfsAddNameservice'>(function* (coordinator, { address }, user) {
    const { host = '', port = 0 } = parseAuthority(address) ?? {};
    if (port === 0 || port > MAX_RPC_PORT) {
      throw new FailureError(
        failure('HadoopIllegalArgumentException', `${address} is not the host:port of a namenode`),
      );
    }
    return { name: yield* coordinator.add(memberAt(formatAddress({ host, port })), user) };
  }),
  rfsMove: order<'rfsMove'>(function* (coordinator, { kind, path, nameservice = '' }, user) {
    const refusal = checkPathLength(path, 'move');
    if (refusal !== undefined) throw new FailureError(refusal);
    return {
      id: yield* coordinator.move(kind === MoveKind.MOVE ? { kind, path, user, nameservice } : { kind, path, user }),
    };
  }),
  rfsFollowAdvice: order<'rfsFollowAdvice'>(function* (_coordinator, { id }, user, { controller }) {
    if (controller === undefined)
      throw new FailureError(failure('HadoopIllegalArgumentException', 'There is no advice'));
    yield* controller.follow(id, user);
    return {};
  }),
  rfsCancelMove: order<'rfsCancelMove'>(function* (coordinator, { id }) {
    yield* coordinator.cancel(id);
    return {};
  }),
};
