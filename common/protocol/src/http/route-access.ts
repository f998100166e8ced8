/**
 * Who may call a route.
 * - `anybody`: no authentication is required. The response reveals nothing about files, users or settings.
 * - `user`: any authenticated user. The handler checks permissions.
 * - `status`: like `user`, for reading the state of the daemons. It stays available without a quorum, when a token can be
 *   checked only against this namenode's own state.
 * - `instrumentation`: like `status`, or only for administrators (hadoop.security.instrumentation.requires.admin).
 * - `metrics`: like `instrumentation`, unless rfs.http.metrics.anonymous is set.
 * - `administrator`: like `status`, but always only for administrators.
 * - `handler`: the handler authenticates the caller itself, because it has its own error format.
 */
export type RouteAccessLevel =
  'anybody' | 'user' | 'status' | 'instrumentation' | 'metrics' | 'administrator' | 'handler';

/** The routes with each kind of access, separated by white space. */
export type RoutesByAccessLevel = Readonly<Partial<Record<RouteAccessLevel, string>>>;

const CORE_ROUTES: RoutesByAccessLevel = {
  anybody: `/health /isActive /flight /openapi.json
    /auth/methods /auth/session /auth/oidc/start /auth/oidc/callback`,
  user: `/topology /fsck /events /auth/token
    /api/v1/datanodes /api/v1/busiest /api/v1/access /api/v1/ok-to-stop /api/v1/slow-operations
    /api/v1/safemode /api/v1/refresh /api/v1/leader /api/v1/members /api/v1/members/new
    /api/v1/federation /api/v1/federation/owners /api/v1/federation/moves /api/v1/federation/cancel /api/v1/federation/follow`,
  status: '/ /plain /api/v1/me /api/v1/overview',
  instrumentation: '/jmx /conf',
  metrics: '/metrics',
  administrator: '/slow-operations',
  handler: '/webhdfs/v1 /webhdfs/v1/* /kms/v1/*',
};

/**
 * The access level of every route of every daemon, including the routes of optional features. A server with an unlisted
 * route refuses to start.
 */
export function accessByRoute(additional: readonly RoutesByAccessLevel[]): ReadonlyMap<string, RouteAccessLevel> {
  return new Map(
    [...additional, CORE_ROUTES]
      .flatMap((table) => Object.entries(table))
      .flatMap(([access, routes]) => routes.split(/\s+/).map((url) => [url, access as RouteAccessLevel])),
  );
}
