import { type Failure, FailureError, isFailure } from '@rfs/base/failure';
import type { Metrics } from '@rfs/base/metrics';
import { failure } from '@rfs/protocol/exceptions';
import { type HttpPlugin, sendHttpRefusal } from '@rfs/protocol/http';
import type { Identity } from '@rfs/protocol/service';
import type { GroupMapping } from '@rfs/protocol/users';
import type { KmsAcls } from '../access/index.js';
import { auditLine } from './audit.js';
import { authenticateRequest, type LoginDeps } from './logins.js';
import { checkPermission, KMS_OPERATIONS, type KmsOperation, type KmsRequestContext } from './operations.js';

export interface RouteDeps extends LoginDeps, Pick<KmsRequestContext, 'keys' | 'clock' | 'shortName'> {
  readonly acls: () => KmsAcls;
  readonly groups: GroupMapping;
  readonly metrics: Metrics;
  /** Writes a line of the audit log. */
  readonly audit: (line: string) => void;
}

const PREFIX = '/kms/v1/';
/** Enough for the largest batch of EDEKs. */
const MAX_BODY_BYTES = 8 << 20;
const BY_ROUTE: ReadonlyMap<string, KmsOperation> = new Map(
  KMS_OPERATIONS.map((operation) => [operation.route, operation]),
);

/** The routes of the KMS. The body of a request is read only after its caller is known. */
export function kmsRoutes(deps: RouteDeps): HttpPlugin {
  const { metrics } = deps;
  const calls = metrics.counters('rfs_kms_calls_total', 'Requests that the KMS has served', 'operation');
  const refusals = metrics.counters('rfs_kms_refusals_total', 'KMS requests that were rejected or failed', 'operation');
  metrics.measure('rfs_kms_keys', 'Keys of the KMS', () => deps.keys.names().length);
  const identities = new WeakMap<object, Identity>();
  return (app) => {
    app.get('/metrics', async (_request, reply) => reply.type(metrics.contentType).send(await metrics.text()));
    app.get('/health', (_request, reply) => reply.send({ ready: true }));
    // Hadoop's client sends empty bodies with any type.
    app.removeAllContentTypeParsers();
    app.addContentTypeParser('*', { parseAs: 'string' }, (_request, text, done) => done(null, text));
    app.route({
      method: ['GET', 'POST', 'PUT', 'DELETE', 'OPTIONS'],
      url: `${PREFIX}*`,
      exposeHeadRoute: false,
      bodyLimit: MAX_BODY_BYTES,
      async onRequest(request, reply) {
        reply.header('Cache-Control', 'no-store');
        const identity = await authenticateRequest(deps, request.raw, reply.raw);
        if (isFailure(identity)) return sendHttpRefusal(reply, identity);
        // With OPTIONS, Hadoop's client only logs in.
        if (request.method === 'OPTIONS') return reply.send();
        identities.set(request, identity);
        return undefined;
      },
      async handler(request, reply) {
        const identity = identities.get(request) as Identity;
        const found = find(request.method, request.url, request.body);
        if (isFailure(found)) return sendHttpRefusal(reply, found);
        const { operation, ...parameters } = found;
        const { user } = identity;
        const groups =
          identity.groups ??
          (await new Promise<readonly string[] | Failure>((done) => deps.groups.resolve(user, done)));
        // Refuses the request if the user's groups are unknown, because a group blacklist could not be enforced.
        if (isFailure(groups)) return sendHttpRefusal(reply, groups);
        const call: KmsRequestContext = {
          keys: deps.keys,
          tokens: deps.tokens,
          clock: deps.clock,
          shortName: deps.shortName,
          ...parameters,
          acls: deps.acls(),
          caller: { user, groups },
          identity,
          operation: operation.name,
        };
        try {
          checkPermission(call, operation.needs);
          const response = operation.run(call);
          calls.of(operation.name).count++;
          deps.audit(auditLine('OK', call));
          return reply.code(operation.status ?? 200).send(response);
        } catch (error) {
          const refusal = error instanceof FailureError ? error.failure : undefined;
          refusals.of(operation.name).count++;
          deps.audit(auditLine(refusal?.code === 'AuthorizationException' ? 'UNAUTHORIZED' : 'ERROR', call));
          if (refusal === undefined) throw error;
          return sendHttpRefusal(reply, refusal, refusal.code === 'IOException' ? 500 : undefined);
        }
      },
    });
  };
}

/** The operation of a request, and its arguments. */
function find(
  method: string,
  url: string,
  text: unknown,
): ({ operation: KmsOperation } & Pick<KmsRequestContext, 'name' | 'query' | 'body'>) | Failure {
  const [path = '', ...rest] = url.slice(PREFIX.length).split('?');
  const query = new URLSearchParams(rest.join('?'));
  const [, collection, encoded, resource = ''] = /^(key|keyversion)\/([^/]+)(\/_\w+)?$/.exec(path) ?? [];
  const op = (query.get('eek_op') ?? query.get('op'))?.toLowerCase();
  const route = `${method} ${collection === undefined ? path : `${collection}/*${resource}`}${op === undefined ? '' : `?${op}`}`;
  const operation = BY_ROUTE.get(route);
  if (operation === undefined) return failure('FileNotFoundException', 'The KMS has no such operation');
  try {
    const body: unknown = typeof text === 'string' && text !== '' ? JSON.parse(text) : undefined;
    const name: unknown = encoded === undefined ? (Object(body).name ?? '') : decodeURIComponent(encoded);
    if (typeof name === 'string') return { operation, name, query, body };
  } catch {
    // The parser's message would quote the body, which may contain key material.
  }
  return failure('IllegalArgumentException', 'The request has an invalid name, or a body that is not JSON');
}
