import type { Logger } from '../log/index.js';
import type { Lifecycle } from './lifecycle.js';

/** The subset of Node's `process` that is used here. */
export interface HostProcess {
  on(event: 'SIGINT' | 'SIGTERM', listener: () => void): unknown;
  on(event: 'uncaughtException' | 'unhandledRejection', listener: (error: unknown) => void): unknown;
  exit(code: number): void;
}

/**
 * Installs the handlers that exit the process. The first SIGINT or SIGTERM closes all components in order; the exit
 * code is 0, or 1 if a component did not close cleanly. A second signal exits immediately with code 130. An uncaught
 * error, such as a broken invariant, is logged and exits with code 1. Nothing is closed in that case, because
 * continuing could do harm.
 * @param beforeExit runs as the very last step, for example to flush the log
 */
export function shutDownOnSignal(
  lifecycle: Lifecycle,
  logger: Logger,
  host: HostProcess,
  beforeExit: () => void,
): void {
  let signalled = false;
  const exit = (code: number): void => {
    beforeExit();
    host.exit(code);
  };
  const onSignal = (signal: string) => (): void => {
    if (signalled) {
      exit(130);
      return;
    }
    signalled = true;
    logger.info('received a signal, shutting down', { signal });
    lifecycle.close().then(
      (succeeded) => exit(succeeded ? 0 : 1),
      (error: unknown) => onFatal(error),
    );
  };
  const onFatal = (error: unknown): void => {
    logger.error('fatal error, exiting', { error });
    exit(1);
  };
  host.on('SIGINT', onSignal('SIGINT'));
  host.on('SIGTERM', onSignal('SIGTERM'));
  host.on('uncaughtException', onFatal);
  host.on('unhandledRejection', onFatal);
}
