import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { Span } from '@rfs/base/tracing';
import { failure } from '@rfs/protocol/exceptions';
import { isOverTls, withoutSecrets } from '@rfs/protocol/http';
import { NO_STATE_ID } from '@rfs/protocol/service';
import {
  BYTES_TYPE,
  failureOf,
  invalid,
  jsonHeaders,
  type Query,
  QueryValidator,
  refuseMethod,
  STATE_ID_HEADER,
  sendDenial,
  sendFailure,
  sendText,
  stateIdOf,
  type Target,
  targetOf,
} from '../http/index.js';
import {
  type Answer,
  type DataOperation,
  findOperation,
  locationReply,
  type MetadataOperation,
  type Operation,
  type Question,
} from '../operations/index.js';
import { type Method, type Parameter, parameters } from '../parameters/index.js';
import { type Caller, Calls } from './caller.js';
import type { NamenodeWebOptions } from './options.js';
import { redirect } from './redirect.js';

/** A request after it was parsed and checked. */
interface Understood {
  readonly operation: Operation;
  readonly question: Question;
  readonly caller: Caller;
}

/** The namenode's part of WebHDFS. It serves requests for metadata, and redirects requests for data to a datanode. */
export class NamenodeEndpoint {
  private readonly options: NamenodeWebOptions;
  private readonly calls: Calls;
  private readonly validate: QueryValidator;

  constructor(options: NamenodeWebOptions) {
    this.options = options;
    this.calls = new Calls(options.service, options.random);
    this.validate = new QueryValidator(options.patterns);
  }

  /**
   * Serves a request for a URL below the prefix. Never throws.
   * @param span undefined when the request is not traced
   */
  async answer(request: IncomingMessage, response: ServerResponse, span?: Span): Promise<void> {
    try {
      const target = targetOf(request.url ?? '');
      if (target === undefined) {
        const text = `Malformed URL: ${withoutSecrets(request.url)}`;
        sendFailure(response, failure('IllegalArgumentException', text), this.headers(request));
        return;
      }
      const login = await this.options.authenticator.login(
        request,
        response,
        (name) => target.given.get(name)?.[0] || undefined,
      );
      if (isFailure(login)) {
        sendDenial(response, login, this.headers(request));
        return;
      }
      const isAbandoned = () => request.socket.destroyed;
      const caller = { login, stateId: stateIdOf(request), span, seenStateId: NO_STATE_ID, isAbandoned };
      const understood = this.parseRequest(request, target, caller);
      if (isFailure(understood)) {
        sendFailure(response, understood, this.headers(request));
        return;
      }
      const { operation } = understood;
      if (operation.kind !== 'metadata') await this.sendRedirect(operation, understood, request, response);
      else if (operation.method !== 'GET' && (await this.isAbandoned(request))) response.destroy();
      else await this.answerMetadata(operation, understood, request, response);
    } catch (error) {
      // The client has disconnected during a listing.
      if (response.destroyed) return;
      const trace = span && { trace_id: span.traceId };
      this.options.logger.error('WebHDFS request failed', { url: withoutSecrets(request.url), ...trace, error });
      if (response.headersSent) response.destroy();
      else sendFailure(response, failureOf(error), this.headers(request));
    }
  }

  /**
   * Hadoop's client logs in with OPTIONS, and expects a challenge or a cookie in the response (KerberosAuthenticator).
   */
  async answerOtherMethod(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const login = await this.options.authenticator.login(request, response).catch(failureOf);
    if (isFailure(login)) sendDenial(response, login, this.headers(request));
    else refuseMethod(request, response);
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

  private parseRequest(request: IncomingMessage, target: Target, caller: Caller): Understood | Failure {
    const method = (request.method === 'HEAD' ? 'GET' : request.method) as Method;
    const name = target.given.get('op')?.[0] || 'NULL';
    const operation = findOperation(method, name.toUpperCase());
    const badOp = operation === undefined ? invalid('op', `${name} is not a valid ${method} operation.`) : undefined;
    const query = this.validate.read(method, target.given, badOp);
    if (isFailure(query)) return query;
    if (operation === undefined || operation === 'unsupported') {
      return failure('UnsupportedOperationException', `op=${name.toUpperCase()} is not supported`);
    }
    const missing = operation.required?.find((parameter) => isEmpty(query, parameter));
    if (missing !== undefined) {
      const text = `Required param ${missing.name} for op: ${operation.name} is null or empty`;
      return failure('IllegalArgumentException', text);
    }
    return { operation, caller, question: this.questionFor(target.path, query, caller, isOverTls(request)) };
  }

  private questionFor(path: string, query: Query, caller: Caller, isOverTls: boolean): Question {
    const { calls } = this;
    return {
      path,
      user: caller.login.identity.user,
      isOverTls,
      query,
      defaults: this.options.defaults,
      ask: (method, message) => calls.ask(caller, method, message),
      clientName: () => calls.clientName(),
    };
  }

  private async answerMetadata(
    operation: MetadataOperation,
    { question, caller }: Understood,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const found = await operation.run(question);
    if (isFailure(found)) sendFailure(response, found, this.headers(request, caller));
    else await this.send(found, caller, request, response);
  }

  private async sendRedirect(
    operation: DataOperation,
    { question, caller }: Understood,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const location = await redirect(operation, question, caller, request, this.options);
    const headers = this.headers(request, caller);
    if (isFailure(location)) sendFailure(response, location, headers);
    else if (question.query.get(parameters.noRedirect)) {
      sendText(response, 200, { ...headers, ...jsonHeaders(request) }, locationReply.write(location));
    } else sendText(response, 307, { ...headers, Location: location, 'Content-Type': BYTES_TYPE }, '');
  }

  private async send(
    answer: Answer,
    caller: Caller,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const headers = this.headers(request, caller);
    switch (answer.kind) {
      case 'json':
        sendText(response, 200, { ...headers, ...jsonHeaders(request) }, answer.json);
        return;
      case 'empty':
        sendText(response, 200, { ...headers, 'Content-Type': answer.type }, '');
        return;
      case 'pages':
        response.writeHead(200, { ...headers, ...jsonHeaders(request) });
        if (request.method === 'HEAD') response.end();
        else await pipeline(Readable.from(answer.pages, { objectMode: false }), response);
    }
  }

  /**
   * The common headers of responses. The state id is that of the leader if the leader has responded. When a client sent
   * `Expect` and is not asked for its body, the connection must not be used again.
   */
  private headers(request: IncomingMessage, caller?: Caller): OutgoingHttpHeaders {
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

function isEmpty(query: Query, parameter: Parameter<unknown>): boolean {
  const value = query.get(parameter);
  return value === undefined || value === '' || (Array.isArray(value) && value.length === 0);
}
