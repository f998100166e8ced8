import type { CallContext, ClientMethod, ClientService, ReplySink, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { checkRequestSize } from '../clients/index.js';
import type { CallRouter, CallRouterDeps } from './router.js';

/** ClientProtocol as all endpoints call it. The router sends each call to the namenode that may serve it. */
export class RoutedClientService implements ClientService {
  private readonly router: CallRouter;
  private readonly serve: CallRouterDeps['serve'];
  private readonly state: CallRouterDeps['state'];

  constructor(router: CallRouter, { serve, state }: Pick<CallRouterDeps, 'serve' | 'state'>) {
    this.router = router;
    this.serve = serve;
    this.state = state;
  }

  get stateId(): number {
    return this.state.appliedIndex;
  }

  call<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    context: CallContext,
    sink: ReplySink<ResponseOf<M>>,
  ): void {
    const tooLarge = checkRequestSize(method, request);
    if (tooLarge !== undefined) sink.fail(tooLarge);
    else if (this.router.direct) {
      this.router.countDirect(method);
      this.serve(method, request, context, sink as ReplySink<unknown>);
    } else this.router.admit(method, request, context, sink as ReplySink<unknown>);
  }
}
