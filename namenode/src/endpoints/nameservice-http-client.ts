import type { IncomingHttpHeaders } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import type { Clock } from '@rfs/base/env';
import { type Failure, FailureError, orThrow } from '@rfs/base/failure';
import { describeFetchError, parseRemoteException } from '@rfs/client/http';
import { failure, refusalError } from '@rfs/protocol/exceptions';
import type { HttpLogin } from '@rfs/protocol/http';
import type { Identity } from '@rfs/protocol/service';
import type { PathNameserviceScope, ScatterGatherReader } from '../federation/index.js';
import { runTask, type Task, waitForCallback } from '../runtime/index.js';

/** The header that requests one nameservice's partial result. Its value is the fingerprint of the sender's `NameserviceScope`. */
const PART_HEADER = 'x-rfs-part';
/** The timeout until a response begins. It is long, because the response may need a scan. */
const TIMEOUT_MS = 60_000;

export interface NameserviceHttpClientDeps {
  readonly gatherer: ScatterGatherReader;
  readonly clock: Clock;
  readonly requestPeer: (address: string, path: string, init: RequestInit, login: HttpLogin) => Promise<Response>;
}

/** A GET request for the partial result of one nameservice. */
export interface PartialResultRequest {
  /** The URL, including the query string. */
  readonly url: string;
  readonly identity: Identity;
  /** Undefined for a response that does not depend on owners. */
  readonly scope?: PathNameserviceScope | undefined;
  readonly signal: AbortSignal;
}

/**
 * The scope fingerprint of a request for this nameservice's partial result; undefined if the request is for the whole
 * tree.
 */
export function requestedScopeFingerprint({ headers }: { readonly headers: IncomingHttpHeaders }): string | undefined {
  return headers[PART_HEADER] as string | undefined;
}

/**
 * The identity for the permission checks of a request. A request for a partial result comes from another namenode, so
 * the client's address is unknown.
 */
export function identityForPermissionChecks(
  request: { readonly headers: IncomingHttpHeaders },
  identity: Identity,
): Identity {
  return requestedScopeFingerprint(request) === undefined ? identity : { ...identity, clientAddress: '' };
}

/** The transport of a `ScatterGatherReader`: queries the nameservices on their HTTP ports, on behalf of a caller. */
export class NameserviceHttpClient {
  readonly gatherer: ScatterGatherReader;
  private readonly deps: NameserviceHttpClientDeps;

  constructor(deps: NameserviceHttpClientDeps) {
    this.gatherer = deps.gatherer;
    this.deps = deps;
  }

  /** See `ScatterGatherReader.gather`. `work` may throw FailureError. */
  gather<T>(path: string, { user }: Identity, work: (scope: PathNameserviceScope) => Promise<T>): Promise<T | Failure> {
    return new Promise((resolve, reject) => {
      function* attempt(scope: PathNameserviceScope): Task<T> {
        return orThrow(
          yield* waitForCallback<T | Failure>((done) =>
            work(scope).then(done, (error) => (error instanceof FailureError ? done(error.failure) : reject(error))),
          ),
        );
      }
      runTask(this.gatherer.gather(path, user, attempt), resolve);
    });
  }

  /** Sends a request to a nameservice and resolves when the response begins. Throws FailureError if it is refused. */
  async request(nameservice: number, request: PartialResultRequest): Promise<Response> {
    const task = this.gatherer.request<Response>(nameservice, request.scope, request.identity.user, ({ http }, done) =>
      this.requestMember(http, request).then(done),
    );
    return orThrow(await new Promise<Response | Failure>((done) => runTask(task, done)));
  }

  /** Sends a request to a nameservice and reads the whole response. Throws FailureError. */
  async read(nameservice: number, request: PartialResultRequest): Promise<string> {
    return readText(this.bodyOf(nameservice, await this.request(nameservice, request)));
  }

  /** The body of a response. Throws FailureError if it breaks off. */
  async *bodyOf(nameservice: number, response: Response): AsyncGenerator<Uint8Array, void> {
    try {
      if (response.body !== null) yield* response.body;
    } catch (error) {
      const name = this.gatherer.nameOf(nameservice);
      const text = `The response of the nameservice ${name} was interrupted: ${describeFetchError(error as Error)}`;
      throw refusalError('RetriableException', text);
    }
  }

  private async requestMember(
    address: string,
    { url, identity, scope, signal }: PartialResultRequest,
  ): Promise<Response | Failure> {
    const late = new AbortController();
    const timer = this.deps.clock.setTimer(TIMEOUT_MS, () => late.abort());
    try {
      const init = {
        headers: { [PART_HEADER]: scope?.fingerprint ?? 'any' },
        signal: AbortSignal.any([signal, late.signal]),
      };
      const response = await this.deps.requestPeer(address, url, init, { identity, token: undefined });
      return response.ok
        ? response
        : parseRemoteException(await response.text(), `${address} responded with status ${response.status}`);
    } catch (error) {
      if (error instanceof FailureError) return error.failure;
      // A GET can be retried at another member, unless the client has disconnected.
      const code = signal.aborted ? 'InterruptedIOException' : 'ConnectException';
      return failure(code, `${address}: ${describeFetchError(error as Error)}`);
    } finally {
      timer.cancel();
    }
  }
}
