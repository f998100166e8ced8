import { Failure, FailureError, summarizeMessage } from '@rfs/base/failure';

/** An error response from the namenode or a datanode, with the name of the HDFS exception. */
export class Refusal extends FailureError {
  readonly exception: string;
  readonly status: number;
  /** All lines of the text. `message` is their summary, since Apache puts the stack trace behind it. */
  readonly details: string;

  constructor(exception: string, details: string, status: number) {
    super(new Failure(exception, summarizeMessage(details)));
    this.details = details;
    this.exception = exception;
    this.status = status;
  }
}

/** Throws a Refusal if the response reports an error. */
export async function throwIfErrorResponse(response: Response): Promise<void> {
  if (response.ok) return;
  const text = await response.text();
  const remote = remoteException(text);
  if (remote === undefined)
    throw new Refusal('', text.trim() || `${response.status} ${response.statusText}`, response.status);
  throw new Refusal(remote.exception, remote.message, response.status);
}

function remoteException(text: string): { exception: string; message: string } | undefined {
  try {
    return (JSON.parse(text) as { RemoteException?: { exception: string; message: string } }).RemoteException;
  } catch {
    return undefined;
  }
}

/** The message to display for an error. */
export function errorMessageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
