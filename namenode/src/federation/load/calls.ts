import { failure } from '@rfs/protocol/exceptions';
import type { ControllerRpcHandlers } from '../participant.js';
import type { FederationController, FederationControllerFactory } from './monitor.js';
import type { NamenodeLoadReporter, NamenodeProcessControl } from './reporter.js';

export interface ControllerRpcDeps {
  readonly createController?: FederationControllerFactory | undefined;
  readonly host: NamenodeProcessControl;
}

const NO_CONTROLLER = failure('StandbyException', 'The controller does not run on this namenode');

/** The handlers of the controller's requests to a namenode, and of the spares' requests to the controller. */
export function controllerRpcHandlers(
  reporter: NamenodeLoadReporter | undefined,
  host: NamenodeProcessControl | undefined,
  controller: () => FederationController | undefined,
): ControllerRpcHandlers {
  return {
    load: (request, sink) => (reporter ? sink.reply(reporter.report(request)) : sink.fail(NO_CONTROLLER)),
    releaseSpare: ({ name }, sink) =>
      host
        ? host.release(name, (refusal) => (refusal ? sink.fail(refusal) : sink.reply({})))
        : sink.fail(NO_CONTROLLER),
    announceSpare: ({ name }, sink) => {
      const response = controller()?.announced(name);
      if (response === undefined) sink.fail(NO_CONTROLLER);
      else sink.reply(response);
    },
  };
}
