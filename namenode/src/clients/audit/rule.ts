/** The audit line for one path of a call. */
export interface AuditLineFields {
  readonly allowed: boolean;
  readonly source: string;
}

/**
 * What HDFS writes to its audit log about the calls of one method (FSNamesystem). A call that was refused because the
 * caller has no permission gets a line that says so. Calls that failed for other reasons get none.
 */
export interface AuditRule<Request, Response> {
  readonly command: string | ((request: Request) => string);
  /** `response` is undefined for refused calls. Without a source the line says null. */
  readonly source?: (request: Request, response: Response | undefined) => string | undefined;
  readonly destination?: (request: Request, response: Response | undefined) => string | undefined;
  /**
   * The path whose owner and permissions after the call are in the line. `MOVED` is the destination, or the entry in
   * the destination if that was a directory before the call.
   */
  readonly shown?: 'SOURCE' | 'DESTINATION' | 'MOVED';
  /**
   * Whether a successful call is logged as allowed (the default). If the result is undefined, the call is not logged.
   */
  readonly allowed?: (response: Response) => boolean | undefined;
  /** The lines of a call that is about several paths. */
  readonly lines?: (request: Request, response: Response) => readonly AuditLineFields[];
}

/** For `AuditRule.allowed`: a call that returns false has changed nothing and is not logged. */
export const auditOnlyIfTrue = ({ result }: { readonly result: boolean }): true | undefined => result || undefined;

/** For `AuditRule.allowed`: successful calls are not logged. */
export const auditOnlyRefusals = (): undefined => undefined;
