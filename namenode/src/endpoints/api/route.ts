import type { Failure } from '@rfs/base/failure';
import type { Identity } from '@rfs/protocol/service';
import { type Static, type TObject, type TProperties, type TSchema, Type } from '@sinclair/typebox';
import type { Caller } from '../../namespace/index.js';

/** All paths of the admin API start with this. */
export const API_PATH_PREFIX = '/api/v1';

/** A request whose parameters and body were checked. */
export interface ApiRequest<Query = unknown, Body = unknown> {
  readonly caller: Caller;
  readonly identity: Identity;
  /** True if another namenode has forwarded the request. */
  readonly isForwarded: boolean;
  readonly query: Query;
  readonly body: Body;
  /** Aborted when the client has disconnected. */
  readonly signal: AbortSignal;
}

/**
 * Which namenode serves a request. `here`: the receiving namenode, from its own state. `leader`: the leader. `leader if
 * any`: the leader, or the receiving namenode while there is no leader. `everyone`: the receiving namenode, and then
 * all others.
 */
export type RouteServingNamenode = 'here' | 'leader' | 'leader if any' | 'everyone';

/**
 * One path of the API. The server, the checks and the OpenAPI document are derived from it.
 */
export interface ApiRoute {
  readonly method: 'GET' | 'POST';
  /** The path below {@link API_PATH_PREFIX}. */
  readonly path: string;
  readonly summary: string;
  readonly query: TObject;
  readonly body: TSchema | undefined;
  readonly reply: TSchema;
  readonly by: RouteServingNamenode;
  /** If unset, only superusers may POST. If set, `run` must check the permissions. */
  readonly anyUser?: true;
  /** Raises the limit on the body, for the callers who may use the route. */
  readonly maxBodyBytes?: number;
  run(request: ApiRequest): unknown;
  /** Set for a read of the namespace. In a federation, each nameservice returns a partial result. */
  readonly parts?: FederatedRouteSpec;
  /** What the timeline says when the change has succeeded. */
  action?(request: ApiRequest): string;
  /** The warnings about the consequences that a change would have. Called for a dry run, which is a body with `dryRun`. */
  warn?(request: ApiRequest): Result<readonly string[]>;
}

/** How a read of the tree is divided among nameservices. */
export interface FederatedRouteSpec<Query = unknown, Reply = unknown> {
  /** The root of the subtree that the response covers. */
  path(query: Query): string;
  /**
   * Merges the partial results. If absent, the response concerns only the path itself, and only one owner is queried.
   */
  join?(replies: readonly Reply[], query: Query): Reply;
}

interface Facts<R> {
  readonly summary: string;
  readonly by: RouteServingNamenode;
  readonly reply: R;
}

type Result<R> = R | Failure | Promise<R | Failure>;

/** Declares a path that returns information. */
export function defineGetRoute<R extends TSchema, P extends TProperties>(
  path: string,
  facts: Facts<R> & {
    readonly query: P;
    readonly parts?: FederatedRouteSpec<Static<TObject<P>>, Static<R>>;
    run(request: ApiRequest<Static<TObject<P>>>): Result<Static<R>>;
  },
): ApiRoute {
  return { method: 'GET', path, body: undefined, ...facts, query: Type.Object(facts.query) } as unknown as ApiRoute;
}

/** Declares a path that changes something, or that pages of other sites must not be able to call. */
export function definePostRoute<R extends TSchema, B extends TSchema>(
  path: string,
  facts: Facts<R> & {
    readonly body: B;
    readonly anyUser?: true;
    readonly maxBodyBytes?: number;
    run(request: ApiRequest<unknown, Static<B>>): Result<Static<R>>;
    action?(request: ApiRequest<unknown, Static<B>>): string;
    warn?(request: ApiRequest<unknown, Static<B>>): Result<readonly string[]>;
  },
): ApiRoute {
  return { method: 'POST', path, query: Type.Object({}), ...facts } as unknown as ApiRoute;
}
