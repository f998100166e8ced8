import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { Span } from '@rfs/base/tracing';
import { failure } from '@rfs/protocol/exceptions';
import { isOverTls, redactUrlSecrets } from '@rfs/protocol/http';
import { NO_STATE_ID } from '@rfs/protocol/service';
import {
  BINARY_CONTENT_TYPE,
  errorToFailure,
  handleUnsupportedMethod,
  invalidParameterFailure,
  jsonHeaders,
  type ParsedQuery,
  parseRequestTarget,
  parseStateIdHeader,
  QueryValidator,
  type RequestTarget,
  STATE_ID_HEADER,
  sendFailure,
  sendImpersonationFailure,
  sendText,
} from '../http/index.js';
import {
  type DataOperation,
  findOperation,
  locationReply,
  type MetadataOperation,
  type MetadataRequest,
  type MetadataResponse,
  type WebHdfsOperation,
} from '../operations/index.js';
import { type HttpMethod, parameters, type QueryParameterSpec } from '../parameters/index.js';
import type { NamenodeWebOptions } from './options.js';
import { buildRedirectUrl } from './redirect.js';
import { ClientServiceInvoker, type RequestCaller } from './service-invoker.js';

/** A request after it was parsed and checked. */
interface ParsedRequest {
  readonly operation: WebHdfsOperation;
  readonly metadataRequest: MetadataRequest;
  readonly caller: RequestCaller;
}

/** The namenode's part of WebHDFS. It serves requests for metadata, and redirects requests for data to a datanode. */
export class NamenodeEndpoint {
  private readonly options: NamenodeWebOptions;
  private readonly invoker: ClientServiceInvoker;
  private readonly validator: QueryValidator;

  constructor(options: NamenodeWebOptions) {
    this.options = options;
    this.invoker = new ClientServiceInvoker(options.service, options.random);
    this.validator = new QueryValidator(options.patterns);
  }

  /**
   * Serves a request for a URL below the prefix. Never throws.
   * @param span undefined when the request is not traced
   */
  async handleRequest(request: IncomingMessage, response: ServerResponse, span?: Span): Promise<void> {
    try {
      const target = parseRequestTarget(request.url ?? '');
      if (target === undefined) {
        const text = `Malformed URL: ${redactUrlSecrets(request.url)}`;
        sendFailure(response, failure('IllegalArgumentException', text), this.headers(request));
        return;
      }
      const login = await this.options.authenticator.login(
        request,
        response,
        (name) => target.rawParameters.get(name)?.[0] || undefined,
      );
      if (isFailure(login)) {
        sendImpersonationFailure(response, login, this.headers(request));
        return;
      }
      const isAbandoned = () => request.socket.destroyed;
      const caller = { login, stateId: parseStateIdHeader(request), span, seenStateId: NO_STATE_ID, isAbandoned };
      const parsed = this.parseRequest(request, target, caller);
      if (isFailure(parsed)) {
        sendFailure(response, parsed, this.headers(request));
        return;
      }
      const { operation } = parsed;
      if (operation.kind !== 'metadata') await this.sendRedirect(operation, parsed, request, response);
      else if (operation.method !== 'GET' && (await this.isAbandoned(request))) response.destroy();
      else await this.serveMetadata(operation, parsed, request, response);
    } catch (error) {
      // The client has disconnected during a listing.
      if (response.destroyed) return;
      const trace = span && { trace_id: span.traceId };
      this.options.logger.error('WebHDFS request failed', { url: redactUrlSecrets(request.url), ...trace, error });
      if (response.headersSent) response.destroy();
      else sendFailure(response, errorToFailure(error), this.headers(request));
    }
  }

  /**
   * Hadoop's client logs in with OPTIONS, and expects a challenge or a cookie in the response (KerberosAuthenticator).
   */
  async handleOtherMethod(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const login = await this.options.authenticator.login(request, response).catch(errorToFailure);
    if (isFailure(login)) sendImpersonationFailure(response, login, this.headers(request));
    else handleUnsupportedMethod(request, response);
  }

  /**
   * True when the client has closed the connection after sending its request. After a timeout, Hadoop's client repeats
   * a change at another namenode and continues. It relies on the first one to refuse as a standby when it wakes up, and
   * a request has no id by which a repetition could be recognized. The end of a connection is read one event-loop
   * iteration after its last bytes.
   */
  private async isAbandoned({ socket }: IncomingMessage): Promise<boolean> {
    const { defer } = this.options;
    await new Promise<void>((resolve) => defer(() => defer(resolve)));
    return !socket.readable;
  }

  private parseRequest(
    request: IncomingMessage,
    target: RequestTarget,
    caller: RequestCaller,
  ): ParsedRequest | Failure {
    const method = (request.method === 'HEAD' ? 'GET' : request.method) as HttpMethod;
    const name = target.rawParameters.get('op')?.[0] || 'NULL';
    const operation = findOperation(method, name.toUpperCase());
    const opFailure =
      operation === undefined
        ? invalidParameterFailure('op', `${name} is not a valid ${method} operation.`)
        : undefined;
    const query = this.validator.validate(method, target.rawParameters, opFailure);
    if (isFailure(query)) return query;
    if (operation === undefined || operation === 'unsupported') {
      return failure('UnsupportedOperationException', `op=${name.toUpperCase()} is not supported`);
    }
    const missing = operation.required?.find((parameter) => isEmpty(query, parameter));
    if (missing !== undefined) {
      const text = `Required param ${missing.name} for op: ${operation.name} is null or empty`;
      return failure('IllegalArgumentException', text);
    }
    return {
      operation,
      caller,
      metadataRequest: this.createMetadataRequest(target.path, query, caller, isOverTls(request)),
    };
  }

  private createMetadataRequest(
    path: string,
    query: ParsedQuery,
    caller: RequestCaller,
    isOverTls: boolean,
  ): MetadataRequest {
    const { invoker: calls } = this;
    return {
      path,
      user: caller.login.identity.user,
      isOverTls,
      query,
      defaults: this.options.defaults,
      call: (method, message) => calls.call(caller, method, message),
      clientName: () => calls.clientName(),
    };
  }

  private async serveMetadata(
    operation: MetadataOperation,
    { metadataRequest, caller }: ParsedRequest,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const result = await operation.run(metadataRequest);
    if (isFailure(result)) sendFailure(response, result, this.headers(request, caller));
    else await this.send(result, caller, request, response);
  }

  private async sendRedirect(
    operation: DataOperation,
    { metadataRequest, caller }: ParsedRequest,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const location = await buildRedirectUrl(operation, metadataRequest, caller, request, this.options);
    const headers = this.headers(request, caller);
    if (isFailure(location)) sendFailure(response, location, headers);
    else if (metadataRequest.query.get(parameters.noRedirect)) {
      sendText(response, 200, { ...headers, ...jsonHeaders(request) }, locationReply.write(location));
    } else sendText(response, 307, { ...headers, Location: location, 'Content-Type': BINARY_CONTENT_TYPE }, '');
  }

  private async send(
    result: MetadataResponse,
    caller: RequestCaller,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const headers = this.headers(request, caller);
    switch (result.kind) {
      case 'json':
        sendText(response, 200, { ...headers, ...jsonHeaders(request) }, result.json);
        return;
      case 'empty':
        sendText(response, 200, { ...headers, 'Content-Type': result.type }, '');
        return;
      case 'pages':
        response.writeHead(200, { ...headers, ...jsonHeaders(request) });
        if (request.method === 'HEAD') response.end();
        else await pipeline(Readable.from(result.pages, { objectMode: false }), response);
    }
  }

  /**
   * The common headers of responses. The state id is that of the leader if the leader has responded. When a client sent
   * `Expect` and is not asked for its body, the connection must not be used again.
   */
  private headers(request: IncomingMessage, caller?: RequestCaller): OutgoingHttpHeaders {
    const headers: OutgoingHttpHeaders = {
      ...COMMON_HEADERS,
      [STATE_ID_HEADER]: Math.max(this.options.service.stateId, caller?.seenStateId ?? NO_STATE_ID),
    };
    if (request.headers.expect !== undefined) headers.Connection = 'close';
    return headers;
  }
}

/** The headers of HttpServer2. They tell caches not to store responses, and browsers not to treat them as web pages. */
const COMMON_HEADERS = {
  'Cache-Control': 'no-cache',
  Pragma: 'no-cache',
  'X-Content-Type-Options': 'nosniff',
  'X-FRAME-OPTIONS': 'SAMEORIGIN',
  'X-XSS-Protection': '1; mode=block',
};

function isEmpty(query: ParsedQuery, parameter: QueryParameterSpec<unknown>): boolean {
  const value = query.get(parameter);
  return value === undefined || value === '' || (Array.isArray(value) && value.length === 0);
}
