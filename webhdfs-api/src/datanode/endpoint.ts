import type { IncomingMessage, ServerResponse } from 'node:http';
import { stripIpv4MappedPrefix } from '@rfs/base/address';
import { FairWorkQueue } from '@rfs/base/collections';
import { FairConnectionLimit } from '@rfs/base/connections';
import { type Failure, FailureError, isFailure } from '@rfs/base/failure';
import { declareTransfer } from '@rfs/base/http';
import { failure } from '@rfs/protocol/exceptions';
import {
  bearerTokenOf,
  markConnectionAuthenticated,
  parseClaimedUser,
  queryParametersOf,
  redactUrlSecrets,
} from '@rfs/protocol/http';
import { decodeDelegationTokenIdentifier, tokenFromUrlString } from '@rfs/protocol/tokens';
import {
  errorToFailure,
  JSON_CONTENT_TYPE,
  LargeBodyReader,
  type ParsedQuery,
  parseRequestTarget,
  parseStateIdHeader,
  QueryValidator,
  STATE_ID_HEADER,
  sendFailure,
} from '../http/index.js';
import { type DataOperation, findOperation } from '../operations/index.js';
import { type HttpMethod, parameters } from '../parameters/index.js';
import type { DatanodeWebOptions, PooledFileSystem, RequestUser } from './options.js';
import { StateIdReportingFileSystem } from './state-id-reporting-file-system.js';

interface ParsedRequest {
  readonly operation: DataOperation;
  readonly path: string;
  readonly query: ParsedQuery;
}

/**
 * The limits of one worker on requests whose file the namenode has not opened yet. Each may need a connection to the
 * namenode, and its caller is known only by an address.
 */
const OPENING_LIMITS = { maxRunning: 256, maxRunningPerCaller: 128, maxWaiting: 1000 };
/** The limit of one worker on uploads and downloads. They have no deadline, as in HDFS. */
const MAX_TRANSFERS = 1024;

/** The datanode's part of WebHDFS: OPEN, CREATE, APPEND and GETFILECHECKSUM. It is a client of the file system. */
export class DatanodeEndpoint {
  private readonly options: DatanodeWebOptions;
  private readonly validator: QueryValidator;
  private readonly opening = new FairWorkQueue(OPENING_LIMITS);
  private readonly transfers = new FairConnectionLimit(MAX_TRANSFERS, 'newest');

  constructor(options: DatanodeWebOptions) {
    this.options = options;
    this.validator = new QueryValidator(options.patterns);
  }

  /** Serves a request for a URL below the prefix. Never throws. */
  async handleRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const user = claimedUserOf(request, this.options);
    if (isFailure(user)) {
      sendRefusal(user, request, response);
      return;
    }
    const parsed = parseRequest(request, this.validator);
    if (isFailure(parsed)) {
      sendRefusal(parsed, request, response);
      return;
    }
    const { socket } = request;
    declareTransfer(request);
    const leaveQueue = await new Promise<(() => void) | undefined>((start) => {
      const work = { isWanted: () => !socket.destroyed, start, drop: () => start(undefined) };
      this.opening.submit(stripIpv4MappedPrefix(socket.remoteAddress), work);
    });
    if (leaveQueue === undefined) {
      sendRefusal(
        failure('RetriableException', 'Too many requests wait at this datanode. Try again later'),
        request,
        response,
      );
      return;
    }
    let isAuthorized = false;
    const onAuthorized = (): void => {
      if (isAuthorized) return;
      isAuthorized = true;
      leaveQueue();
      markConnectionAuthenticated(request, user);
      if (socket.destroyed) return;
      response.once('close', () => this.transfers.remove(response));
      this.transfers.add(response, user.realUser ?? user.user, () => socket.destroy());
    };
    try {
      await this.serve(parsed, user, request, response, onAuthorized);
    } finally {
      if (!isAuthorized) leaveQueue();
    }
  }

  /** @param onAuthorized is called when the namenode has opened the file for the caller, and possibly again later */
  private async serve(
    { operation, path, query }: ParsedRequest,
    user: RequestUser,
    request: IncomingMessage,
    response: ServerResponse,
    onAuthorized: () => void,
  ): Promise<void> {
    const clientStateId = Math.max(query.get(parameters.stateId), parseStateIdHeader(request));
    setStateIdHeader(response, clientStateId);
    const { defaultAuthority, isOwnNamenode, fileSystems } = this.options;
    const requestedNamenode = query.get(parameters.namenodeAddress);
    if (requestedNamenode === undefined) {
      const text = 'namenoderpcaddress is missing: send the request to a namenode, which redirects it to a datanode';
      sendRefusal(failure('IllegalArgumentException', text), request, response);
      return;
    }
    const authority = (await isOwnNamenode(requestedNamenode)) ? requestedNamenode : defaultAuthority;
    let lease: PooledFileSystem | undefined;
    let currentResponse = response;
    try {
      const fileSystem = fileSystems.acquire(authority, user);
      lease = fileSystem;
      fileSystem.observeStateId(clientStateId);
      await operation.serve({
        path,
        query,
        fileSystem: `hdfs://${authority}`,
        files: new StateIdReportingFileSystem(fileSystem.files, () => {
          onAuthorized();
          setStateIdHeader(currentResponse, fileSystem.stateId());
        }),
        request,
        get response() {
          return currentResponse;
        },
        body: () => {
          onAuthorized();
          if (request.headers.expect !== undefined) response.writeContinue();
          const largeBody = LargeBodyReader.tryCreate(request, response);
          if (largeBody === undefined) return request.iterator({ destroyOnReturn: false });
          currentResponse = largeBody.response;
          return largeBody.chunks();
        },
      });
    } catch (error) {
      this.handleError(error, request, currentResponse);
    } finally {
      lease?.release();
    }
  }

  private handleError(error: unknown, request: IncomingMessage, response: ServerResponse): void {
    // If the client has disconnected while sending its body, no response can be sent. `response.destroyed` does not
    // show this while the response waits for earlier ones on the same connection.
    if (response.destroyed || request.errored !== null) return;
    if (!(error instanceof FailureError)) {
      this.options.logger.error('WebHDFS request failed', { url: redactUrlSecrets(request.url), error });
    }
    if (response.headersSent) response.destroy();
    else sendRefusal(errorToFailure(error), request, response);
  }
}

/** Adds the state id to the response, unless the response has already begun. */
function setStateIdHeader(response: ServerResponse, stateId: number): void {
  if (stateId >= 0 && !response.headersSent) response.setHeader(STATE_ID_HEADER, stateId);
}

/** The identity that a request claims. The namenode verifies it on the first call. */
function claimedUserOf(
  { url = '', headers }: IncomingMessage,
  { isSecure, staticUser }: DatanodeWebOptions,
): RequestUser | Failure {
  const getParameter = queryParametersOf(url);
  if (!isSecure) return parseClaimedUser(getParameter, staticUser);
  const text = bearerTokenOf(headers, getParameter);
  if (text === undefined) {
    return failure(
      'AccessControlException',
      'A datanode accepts only delegation tokens. Follow the redirect from a namenode',
    );
  }
  const token = tokenFromUrlString(text);
  const content = isFailure(token) ? token : decodeDelegationTokenIdentifier(token);
  if (isFailure(token) || isFailure(content)) return failure('InvalidToken', 'This is not a delegation token');
  return { user: content.owner, realUser: undefined, token };
}

function parseRequest(request: IncomingMessage, validator: QueryValidator): ParsedRequest | Failure {
  const method = (request.method === 'HEAD' ? 'GET' : request.method) as HttpMethod;
  const target = parseRequestTarget(request.url ?? '');
  if (target === undefined)
    return failure('IllegalArgumentException', `Malformed URL: ${redactUrlSecrets(request.url)}`);
  const name = target.rawParameters.get('op')?.[0];
  const operation = findOperation(method, name?.toUpperCase() ?? '');
  const query = validator.validate(method, target.rawParameters, undefined);
  if (isFailure(query)) return query;
  if (operation === undefined || operation === 'unsupported' || operation.kind !== 'data') {
    return failure('IllegalArgumentException', `Invalid operation ${name ?? 'null'}`);
  }
  return { operation, path: target.path, query };
}

/**
 * Sends a refusal. A client that sent `Expect` does not send its body then. Otherwise the server reads the body and
 * drops it.
 */
function sendRefusal(refusal: Failure, request: IncomingMessage, response: ServerResponse): void {
  const headers = request.headers.expect === undefined ? {} : { Connection: 'close' };
  sendFailure(response, refusal, headers, `${JSON_CONTENT_TYPE}; charset=utf-8`);
}
