/** The other side has closed the connection, or the connection was dropped. */
export class ConnectionLost extends Error {
  override readonly name = 'ConnectionLost';
  /** True when the other side has closed the connection normally. */
  readonly hungUp: boolean;

  constructor(message: string, hungUp = false) {
    // PERF: every connection ends with one of these, and its stack would only show the socket's event.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
    this.hungUp = hungUp;
  }
}

const SOCKET_ERRORS: ReadonlySet<string> = new Set(['EPIPE', 'ECONNRESET', 'ECONNABORTED', 'ETIMEDOUT']);

/** True for an error of the connection. It does not mean that the replica that was sent has a problem. */
export function isConnectionError(error: unknown): boolean {
  return error instanceof ConnectionLost || SOCKET_ERRORS.has((error as NodeJS.ErrnoException).code ?? '');
}
