import type { Failure } from '@rfs/base/failure';
import type { Identity } from '@rfs/protocol/service';
import { type Static, type TObject, type TProperties, type TSchema, Type } from '@sinclair/typebox';
import type { Caller } from '../../namespace/index.js';

/** All paths of the admin API start with this. */
export const API = '/api/v1';

/** A request whose parameters and body were checked. */
export interface ApiRequest<Query = unknown, Body = unknown> {
  readonly caller: Caller;
  readonly identity: Identity;
  /** True when another namenode has sent it. */
  readonly isForwarded: boolean;
  readonly query: Query;
  readonly body: Body;
  /** Aborted when nobody waits for the answer any longer. */
  readonly signal: AbortSignal;
}

/**
 * Who answers a request. `here`: every namenode, from its own state. `leader`: the leader, whichever namenode was
 * asked. `leader if any`: the leader, or the asked namenode while there is no leader. `everyone`: the asked namenode,
 * and then all other namenodes do the same.
 */
export type AnsweredBy = 'here' | 'leader' | 'leader if any' | 'everyone';

/**
 * One path of the API. The server, the checks and the OpenAPI document are derived from it.
 */
export interface Route {
  readonly method: 'GET' | 'POST';
  /** The path below {@link API}. */
  readonly path: string;
  readonly summary: string;
  readonly query: TObject;
  readonly body: TSchema | undefined;
  readonly reply: TSchema;
  readonly by: AnsweredBy;
  /** Without it, only superusers may POST. With it, `run` must check the permissions. */
  readonly anyUser?: true;
  run(question: ApiRequest): unknown;
  /** For a read of the tree. In a federation, the nameservices answer for their parts. */
  readonly parts?: RouteParts;
  /** What the timeline says when the change has succeeded. */
  action?(question: ApiRequest): string;
  /** The consequences that a change would have, as sentences. Called for bodies with `ask`. */
  warn?(question: ApiRequest): Answer<readonly string[]>;
}

/** How a read of the tree is divided among nameservices. */
export interface RouteParts<Query = unknown, Reply = unknown> {
  /** The answer is about what is at and below this path. */
  path(query: Query): string;
  /** Without it, the answer is about the path itself, and one owner is asked. */
  join?(replies: readonly Reply[], query: Query): Reply;
}

interface Facts<R> {
  readonly summary: string;
  readonly by: AnsweredBy;
  readonly reply: R;
}

type Answer<R> = R | Failure | Promise<R | Failure>;

/** Declares a path that returns information. */
export function get<R extends TSchema, P extends TProperties>(
  path: string,
  facts: Facts<R> & {
    readonly query: P;
    readonly parts?: RouteParts<Static<TObject<P>>, Static<R>>;
    run(question: ApiRequest<Static<TObject<P>>>): Answer<Static<R>>;
  },
): Route {
  return { method: 'GET', path, body: undefined, ...facts, query: Type.Object(facts.query) } as unknown as Route;
}

/** Declares a path that changes something, or that pages of other sites must not be able to call. */
export function post<R extends TSchema, B extends TSchema>(
  path: string,
  facts: Facts<R> & {
    readonly body: B;
    readonly anyUser?: true;
    run(question: ApiRequest<unknown, Static<B>>): Answer<Static<R>>;
    action?(question: ApiRequest<unknown, Static<B>>): string;
    warn?(question: ApiRequest<unknown, Static<B>>): Answer<readonly string[]>;
  },
): Route {
  return { method: 'POST', path, query: Type.Object({}), ...facts } as unknown as Route;
}
