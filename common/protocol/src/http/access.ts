/**
 * Who may call a route.
 * - `anybody`: no login is needed. The answer tells nothing about files, users or settings.
 * - `user`: any user. The handler checks what they may see and do.
 * - `instrumentation`: any user, or only administrators (hadoop.security.instrumentation.requires.admin).
 * - `metrics`: the same, unless rfs.http.metrics.anonymous is set.
 * - `handler`: the handler logs the caller in itself, because it writes refusals in a form of its own.
 */
export type Access = 'anybody' | 'user' | 'instrumentation' | 'metrics' | 'handler';

const ROUTES: Readonly<Record<Access, string>> = {
  anybody: `/* /health /isActive /flight /openapi.json
    /auth/methods /auth/session /auth/oidc/start /auth/oidc/callback`,
  user: `/ /plain /topology /imagetransfer /fsck /events /auth/token
    /api/v1/me /api/v1/overview /api/v1/updates /api/v1/history /api/v1/events /api/v1/export /api/v1/datanodes
    /api/v1/timeline /api/v1/monitoring /api/v1/node/history /api/v1/support-bundle /api/v1/backup
    /api/v1/problems /api/v1/busiest /api/v1/quotas /api/v1/space /api/v1/balance /api/v1/safemode /api/v1/refresh
    /api/v1/query /api/v1/questions /api/v1/rights /api/v1/open-files /api/v1/zone /api/v1/s3-keys /api/v1/s3-keys/revoke
    /api/v1/federation /api/v1/federation/owners /api/v1/federation/moves /api/v1/federation/cancel /api/v1/federation/follow
    /api/v1/access /api/v1/deleted /api/v1/undelete /api/v1/leader /api/v1/members /api/v1/members/new /api/v1/ok-to-stop`,
  instrumentation: '/jmx /conf /api/v1/settings /api/v1/node',
  metrics: '/metrics',
  handler: '/webhdfs/v1 /webhdfs/v1/* /kms/v1/*',
};

/** Every route of every daemon. A server with another route does not start. */
export const ROUTE_ACCESS: ReadonlyMap<string, Access> = new Map(
  Object.entries(ROUTES).flatMap(([access, routes]) => routes.split(/\s+/).map((url) => [url, access as Access])),
);
