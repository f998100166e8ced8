import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { type Failure, FailureError } from '@rfs/base/failure';
import { parseCounter } from '@rfs/base/ids';
import { exceptionSpecOf, failure, javaClassOf } from '@rfs/protocol/exceptions';
import { NO_STATE_ID } from '@rfs/protocol/service';
import { quoteJsonString } from '../replies/index.js';

/**
 * This header has the id of the state from which a response was read. Clients send it back to get at least that state.
 */
export const STATE_ID_HEADER = 'X-RFS-State-Id';

/** The state id that a client has seen; NO_STATE_ID when it sends none. */
export function parseStateIdHeader(request: IncomingMessage): number {
  const header = request.headers[STATE_ID_HEADER.toLowerCase()];
  return (typeof header === 'string' ? parseCounter(header) : undefined) ?? NO_STATE_ID;
}

export const JSON_CONTENT_TYPE = 'application/json';
export const BINARY_CONTENT_TYPE = 'application/octet-stream';

/**
 * Hadoop's client since 3.5 checks the type of JSON responses with a library that Spark 4.3 does not include. It does
 * not check responses without a type, so Java clients get none.
 */
export function jsonHeaders(request: IncomingMessage, type = JSON_CONTENT_TYPE): OutgoingHttpHeaders {
  const agent = request.headers['user-agent'];
  return agent?.startsWith('Java/') ? {} : { 'Content-Type': type };
}

/** Sends a complete response immediately. Does nothing when the client has disconnected. */
export function sendText(response: ServerResponse, status: number, headers: OutgoingHttpHeaders, body: string): void {
  const isHead = response.req.method === 'HEAD';
  response.writeHead(status, { ...headers, 'Content-Length': Buffer.byteLength(body) });
  response.end(isHead ? undefined : body);
}

/**
 * A refusal in the format of WebHDFS (org.apache.hadoop.hdfs.web.JsonUtil). For an exception without a text, the
 * message over RPC is its class name. Here it is null.
 */
export function formatRemoteException({ code, message }: Failure): string {
  const javaClass = javaClassOf(code);
  return (
    `{"RemoteException":{"exception":${quoteJsonString(simpleClassName(javaClass))},"javaClassName":${quoteJsonString(javaClass)},` +
    `"message":${message === javaClass ? 'null' : quoteJsonString(message)}}}`
  );
}

/** Sends a refusal with the HTTP status for its class. */
export function sendFailure(
  response: ServerResponse,
  refusal: Failure,
  headers: OutgoingHttpHeaders = {},
  type = JSON_CONTENT_TYPE,
): void {
  const { httpStatus } = exceptionSpecOf(refusal.code);
  sendText(response, httpStatus, { ...headers, ...jsonHeaders(response.req, type) }, formatRemoteException(refusal));
}

/**
 * Sends the refusal for a user who may not act for another one. The layout is that of Apache's filter in front of
 * WebHDFS (HttpExceptionUtils).
 */
export function sendImpersonationFailure(
  response: ServerResponse,
  denial: Failure,
  headers: OutgoingHttpHeaders,
): void {
  const javaClass = javaClassOf(denial.code);
  const body =
    `{\n  "RemoteException" : {\n    "message" : ${quoteJsonString(denial.message)},\n` +
    `    "exception" : ${quoteJsonString(simpleClassName(javaClass))},\n    "javaClassName" : ${quoteJsonString(javaClass)}\n  }\n}`;
  sendText(response, exceptionSpecOf(denial.code).httpStatus, { ...headers, ...jsonHeaders(response.req) }, body);
}

/** The refusal in a thrown error. Any other error is a bug of ours and becomes an IOException. */
export function errorToFailure(error: unknown): Failure {
  if (error instanceof FailureError) return error.failure;
  return failure('IOException', error instanceof Error ? error.message : String(error));
}

function simpleClassName(javaClass: string): string {
  return javaClass.slice(Math.max(javaClass.lastIndexOf('.'), javaClass.lastIndexOf('$')) + 1);
}
