import { failure } from '@rfs/protocol/exceptions';
import type { ControlHandlers } from '../participant.js';
import type { CreateController, FederationController } from './monitor.js';
import type { LoadReporter, NamenodeHost } from './reporter.js';

export interface ControlDeps {
  readonly createController?: CreateController | undefined;
  readonly host: NamenodeHost;
}

const NO_CONTROLLER = failure('StandbyException', 'The controller does not run on this namenode');

/** The handlers of the controller's requests to a namenode, and of the spares' requests to the controller. */
export function controlHandlers(
  reporter: LoadReporter | undefined,
  host: NamenodeHost | undefined,
  controller: () => FederationController | undefined,
): ControlHandlers {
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
