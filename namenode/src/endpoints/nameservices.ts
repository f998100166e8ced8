import type { IncomingHttpHeaders } from 'node:http';
import { text as textOf } from 'node:stream/consumers';
import type { Clock } from '@rfs/base/env';
import { type Failure, FailureError, orThrow } from '@rfs/base/failure';
import { reasonOf, refusalIn } from '@rfs/client/http';
import { failure } from '@rfs/protocol/exceptions';
import type { Login } from '@rfs/protocol/http';
import type { Identity } from '@rfs/protocol/service';
import type { Gatherer, PathScope } from '../federation/index.js';
import { run, type Task, wait } from '../runtime/index.js';

/** The header that requests one nameservice's partial result. Its value is the fingerprint of the sender's `Scope`. */
const PART_HEADER = 'x-rfs-part';
/** The timeout until a response begins. It is long, because the response may need a scan. */
const TIMEOUT_MS = 60_000;

export interface NameservicesDeps {
  readonly gatherer: Gatherer;
  readonly clock: Clock;
  readonly requestPeer: (address: string, path: string, init: RequestInit, login: Login) => Promise<Response>;
}

/** A GET request for the partial result of one nameservice. */
export interface PartRequest {
  /** The URL, including the query string. */
  readonly url: string;
  readonly identity: Identity;
  /** Undefined for a response that does not depend on owners. */
  readonly scope?: PathScope | undefined;
  readonly signal: AbortSignal;
}

/**
 * The scope fingerprint of a request for this nameservice's partial result; undefined if the request is for the whole
 * tree.
 */
export function requestedPartOf({ headers }: { readonly headers: IncomingHttpHeaders }): string | undefined {
  return headers[PART_HEADER] as string | undefined;
}

/**
 * The identity for the permission checks of a request. A request for a partial result comes from another namenode, so
 * the client's address is unknown.
 */
export function checkedIdentity(request: { readonly headers: IncomingHttpHeaders }, identity: Identity): Identity {
  return requestedPartOf(request) === undefined ? identity : { ...identity, clientAddress: '' };
}

/** The transport of a `Gatherer`: queries the nameservices on their HTTP ports, on behalf of a caller. */
export class Nameservices {
  readonly gatherer: Gatherer;
  private readonly deps: NameservicesDeps;

  constructor(deps: NameservicesDeps) {
    this.gatherer = deps.gatherer;
    this.deps = deps;
  }

  /** See `Gatherer.gather`. `work` may throw FailureError. */
  gather<T>(path: string, { user }: Identity, work: (scope: PathScope) => Promise<T>): Promise<T | Failure> {
    return new Promise((resolve, reject) => {
      function* attempt(scope: PathScope): Task<T> {
        return orThrow(
          yield* wait<T | Failure>((done) =>
            work(scope).then(done, (error) => (error instanceof FailureError ? done(error.failure) : reject(error))),
          ),
        );
      }
      run(this.gatherer.gather(path, user, attempt), resolve);
    });
  }

  /** Sends a request to a nameservice and resolves when the response begins. Throws FailureError if it is refused. */
  async request(nameservice: number, request: PartRequest): Promise<Response> {
    const task = this.gatherer.request<Response>(nameservice, request.scope, request.identity.user, ({ http }, done) =>
      this.requestMember(http, request).then(done),
    );
    return orThrow(await new Promise<Response | Failure>((done) => run(task, done)));
  }

  /** Sends a request to a nameservice and reads the whole response. Throws FailureError. */
  async read(nameservice: number, request: PartRequest): Promise<string> {
    return textOf(this.bodyOf(nameservice, await this.request(nameservice, request)));
  }

  /** The body of a response. Throws FailureError if it breaks off. */
  async *bodyOf(nameservice: number, response: Response): AsyncGenerator<Uint8Array, void> {
    try {
      if (response.body !== null) yield* response.body;
    } catch (error) {
      const name = this.gatherer.nameOf(nameservice);
      const text = `The response of the nameservice ${name} was interrupted: ${reasonOf(error as Error)}`;
      throw new FailureError(failure('RetriableException', text));
    }
  }

  private async requestMember(
    address: string,
    { url, identity, scope, signal }: PartRequest,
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
        : refusalIn(await response.text(), `${address} responded with status ${response.status}`);
    } catch (error) {
      if (error instanceof FailureError) return error.failure;
      // A GET can be retried at another member, unless the client has disconnected.
      const code = signal.aborted ? 'InterruptedIOException' : 'ConnectException';
      return failure(code, `${address}: ${reasonOf(error as Error)}`);
    } finally {
      timer.cancel();
    }
  }
}
