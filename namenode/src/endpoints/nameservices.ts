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

/** A request with this header is about one nameservice. Its value is the fingerprint of the sender's `Scope`. */
const PART_HEADER = 'x-rfs-part';
/** For the beginning of an answer, which may need a scan. */
const TIMEOUT_MS = 60_000;

export interface NameservicesDeps {
  readonly gatherer: Gatherer;
  readonly clock: Clock;
  readonly askPeer: (address: string, path: string, init: RequestInit, login: Login) => Promise<Response>;
}

/** A GET request for the part of one nameservice. */
export interface PartRequest {
  /** With its query. */
  readonly url: string;
  readonly identity: Identity;
  /** Undefined for an answer that does not depend on owners. */
  readonly scope?: PathScope | undefined;
  readonly signal: AbortSignal;
}

/** The fingerprint under which a request asks for only this nameservice's part; undefined if it wants the whole tree. */
export function partAskedIn({ headers }: { readonly headers: IncomingHttpHeaders }): string | undefined {
  return headers[PART_HEADER] as string | undefined;
}

/** Whose rights count for a request. That for a part comes from another namenode, so the client's address is unknown. */
export function checkedIdentity(request: { readonly headers: IncomingHttpHeaders }, identity: Identity): Identity {
  return partAskedIn(request) === undefined ? identity : { ...identity, clientAddress: '' };
}

/** The transport of a `Gatherer`: asks the nameservices at their HTTP ports, in the name of a caller. */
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

  /** The beginning of a nameservice's answer. Throws FailureError with its refusal. */
  async ask(nameservice: number, request: PartRequest): Promise<Response> {
    const task = this.gatherer.ask<Response>(nameservice, request.scope, request.identity.user, ({ http }, done) =>
      this.askMember(http, request).then(done),
    );
    return orThrow(await new Promise<Response | Failure>((done) => run(task, done)));
  }

  /** A whole answer. Throws FailureError. */
  async read(nameservice: number, request: PartRequest): Promise<string> {
    return textOf(this.bodyOf(nameservice, await this.ask(nameservice, request)));
  }

  /** The body of an answer. Throws FailureError if it breaks off. */
  async *bodyOf(nameservice: number, response: Response): AsyncGenerator<Uint8Array, void> {
    try {
      if (response.body !== null) yield* response.body;
    } catch (error) {
      const name = this.gatherer.nameOf(nameservice);
      const text = `The answer of the nameservice ${name} has broken off: ${reasonOf(error as Error)}`;
      throw new FailureError(failure('RetriableException', text));
    }
  }

  private async askMember(address: string, { url, identity, scope, signal }: PartRequest): Promise<Response | Failure> {
    const late = new AbortController();
    const timer = this.deps.clock.setTimer(TIMEOUT_MS, () => late.abort());
    try {
      const init = {
        headers: { [PART_HEADER]: scope?.fingerprint ?? 'any' },
        signal: AbortSignal.any([signal, late.signal]),
      };
      const response = await this.deps.askPeer(address, url, init, { identity, token: undefined });
      return response.ok ? response : refusalIn(await response.text(), `${address} answers ${response.status}`);
    } catch (error) {
      if (error instanceof FailureError) return error.failure;
      // A GET can be repeated at another member, unless nobody waits for it any longer.
      const code = signal.aborted ? 'InterruptedIOException' : 'ConnectException';
      return failure(code, `${address}: ${reasonOf(error as Error)}`);
    } finally {
      timer.cancel();
    }
  }
}
