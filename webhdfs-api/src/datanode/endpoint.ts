import type { IncomingMessage, ServerResponse } from 'node:http';
import { type Failure, FailureError, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { bearerOf, namedUser, noteLogin, parametersOf, withoutSecrets } from '@rfs/protocol/http';
import { delegationTokenOf, tokenFromUrlString } from '@rfs/protocol/tokens';
import {
  failureOf,
  JSON_TYPE,
  LongBody,
  type Query,
  QueryValidator,
  STATE_ID_HEADER,
  sendFailure,
  stateIdOf,
  targetOf,
} from '../http/index.js';
import { type DataOperation, findOperation } from '../operations/index.js';
import { type Method, parameters } from '../parameters/index.js';
import type { DatanodeWebOptions, FileSystemLease, WebUser } from './options.js';
import { StateIdFiles } from './state-id-files.js';

interface Understood {
  readonly operation: DataOperation;
  readonly path: string;
  readonly query: Query;
}

/** The datanode's part of WebHDFS: OPEN, CREATE, APPEND and GETFILECHECKSUM. It is a client of the file system. */
export class DatanodeEndpoint {
  private readonly options: DatanodeWebOptions;
  private readonly validate: QueryValidator;

  constructor(options: DatanodeWebOptions) {
    this.options = options;
    this.validate = new QueryValidator(options.patterns);
  }

  /** Serves a request for a URL below the prefix. Never throws. */
  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const user = userOf(request, this.options);
    if (isFailure(user)) {
      refuse(user, request, response);
      return;
    }
    const understood = parseRequest(request, this.validate);
    if (isFailure(understood)) {
      refuse(understood, request, response);
      return;
    }
    const { operation, path, query } = understood;
    const seen = Math.max(query.get(parameters.stateId), stateIdOf(request));
    stamp(response, seen);
    const { defaultAuthority, isOwnNamenode, fileSystems } = this.options;
    const named = query.get(parameters.namenodeAddress);
    if (named === undefined) {
      const text = 'namenoderpcaddress is missing: send the request to a namenode, which redirects it to a datanode';
      refuse(failure('IllegalArgumentException', text), request, response);
      return;
    }
    const authority = (await isOwnNamenode(named)) ? named : defaultAuthority;
    let lease: FileSystemLease | undefined;
    let answer = response;
    try {
      const held = fileSystems.acquire(authority, user);
      lease = held;
      held.saw(seen);
      await operation.serve({
        path,
        query,
        fileSystem: `hdfs://${authority}`,
        files: new StateIdFiles(held.files, () => {
          noteLogin(request, user);
          stamp(answer, held.stateId());
        }),
        request,
        get response() {
          return answer;
        },
        body: () => {
          // The namenode has opened the file for the caller, so the caller is authenticated.
          noteLogin(request, user);
          if (request.headers.expect !== undefined) response.writeContinue();
          const long = LongBody.of(request, response);
          if (long === undefined) return request.iterator({ destroyOnReturn: false });
          answer = long.response;
          return long.pieces();
        },
      });
    } catch (error) {
      this.failed(error, request, answer);
    } finally {
      lease?.release();
    }
  }

  private failed(error: unknown, request: IncomingMessage, response: ServerResponse): void {
    // If the client has disconnected while sending its body, no response can be sent. `response.destroyed` does not
    // show this while the response waits for earlier ones on the same connection.
    if (response.destroyed || request.errored !== null) return;
    if (!(error instanceof FailureError)) {
      this.options.logger.error('WebHDFS request failed', { url: withoutSecrets(request.url), error });
    }
    if (response.headersSent) response.destroy();
    else refuse(failureOf(error), request, response);
  }
}

/** Adds the state id to the response, unless the response has already begun. */
function stamp(response: ServerResponse, stateId: number): void {
  if (stateId >= 0 && !response.headersSent) response.setHeader(STATE_ID_HEADER, stateId);
}

/** The identity that a request claims. The namenode verifies it on the first call. */
function userOf(
  { url = '', headers }: IncomingMessage,
  { isSecure, staticUser }: DatanodeWebOptions,
): WebUser | Failure {
  const given = parametersOf(url);
  if (!isSecure) return namedUser(given, staticUser);
  const text = bearerOf(headers, given);
  if (text === undefined) {
    return failure(
      'AccessControlException',
      'A datanode accepts only delegation tokens. Follow the redirect from a namenode',
    );
  }
  const token = tokenFromUrlString(text);
  const content = isFailure(token) ? token : delegationTokenOf(token);
  if (isFailure(token) || isFailure(content)) return failure('InvalidToken', 'This is not a delegation token');
  return { user: content.owner, realUser: undefined, token };
}

function parseRequest(request: IncomingMessage, validate: QueryValidator): Understood | Failure {
  const method = (request.method === 'HEAD' ? 'GET' : request.method) as Method;
  const target = targetOf(request.url ?? '');
  if (target === undefined) return failure('IllegalArgumentException', `Malformed URL: ${withoutSecrets(request.url)}`);
  const name = target.given.get('op')?.[0];
  const operation = findOperation(method, name?.toUpperCase() ?? '');
  const query = validate.read(method, target.given, undefined);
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
function refuse(refusal: Failure, request: IncomingMessage, response: ServerResponse): void {
  const headers = request.headers.expect === undefined ? {} : { Connection: 'close' };
  sendFailure(response, refusal, headers, `${JSON_TYPE}; charset=utf-8`);
}
