import { FairWorkQueue } from '@rfs/base/collections';
import { type Failure, FailureError, isFailure } from '@rfs/base/failure';
import type { Metrics } from '@rfs/base/metrics';
import { failure, refusalError } from '@rfs/protocol/exceptions';
import { type HttpPlugin, MAX_HTTP_BODY_BYTES, sendHttpRefusal } from '@rfs/protocol/http';
import type { GroupMapping } from '@rfs/protocol/users';
import type { KmsAcls } from '../access/index.js';
import { auditLine } from './audit.js';
import { BodyTooLarge, readJsonBody } from './json-body.js';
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
/** The limits on requests with a large body, from its first byte to the response. */
const LARGE_BODY_LIMITS = { maxRunning: 4, maxRunningPerCaller: 1, maxWaiting: 256 };
const BY_ROUTE: ReadonlyMap<string, KmsOperation> = new Map(
  KMS_OPERATIONS.map((operation) => [operation.route, operation]),
);

/** The routes of the KMS. The body of a request is read only after its caller is known. */
export function kmsRoutes(deps: RouteDeps): HttpPlugin {
  const { metrics } = deps;
  const calls = metrics.counters('rfs_kms_calls_total', 'Requests that the KMS has served', 'operation');
  const refusals = metrics.counters('rfs_kms_refusals_total', 'KMS requests that were rejected or failed', 'operation');
  metrics.measure('rfs_kms_keys', 'Keys of the KMS', () => deps.keys.names().length);
  const largeBodies = new FairWorkQueue(LARGE_BODY_LIMITS);
  return (app) => {
    app.get('/metrics', async (_request, reply) => reply.type(metrics.contentType).send(await metrics.text()));
    app.get('/health', (_request, reply) => reply.send({ ready: true }));
    // The handler reads the body. Hadoop's client sends empty bodies with any type.
    app.removeAllContentTypeParsers();
    app.addContentTypeParser('*', (_request, _body, done) => done(null));
    app.route({
      method: ['GET', 'POST', 'PUT', 'DELETE', 'OPTIONS'],
      url: `${PREFIX}*`,
      exposeHeadRoute: false,
      async handler(request, reply) {
        reply.header('Cache-Control', 'no-store');
        const identity = await authenticateRequest(deps, request.raw, reply.raw);
        if (isFailure(identity)) return sendHttpRefusal(reply, identity);
        // With OPTIONS, Hadoop's client only logs in.
        if (request.method === 'OPTIONS') return reply.send();
        const found = find(request.method, request.url);
        if (isFailure(found)) return sendHttpRefusal(reply, found);
        const { operation, ...parameters } = found;
        const { user } = identity;
        const groups =
          identity.groups ??
          (await new Promise<readonly string[] | Failure>((done) => deps.groups.resolve(user, done)));
        // Refuses the request if the user's groups are unknown, because a group blacklist could not be enforced.
        if (isFailure(groups)) return sendHttpRefusal(reply, groups);
        let call: KmsRequestContext = {
          keys: deps.keys,
          tokens: deps.tokens,
          clock: deps.clock,
          shortName: deps.shortName,
          ...parameters,
          body: undefined,
          acls: deps.acls(),
          caller: { user, groups, realUser: identity.realUser },
          identity,
          operation: operation.name,
        };
        const { needs, largeBody } = operation;
        const run = async (): Promise<unknown> => {
          const body = await readJsonBody(request.raw, largeBody?.maxBytes ?? MAX_HTTP_BODY_BYTES);
          call = { ...call, body, name: call.name || nameIn(body) };
          checkPermission(call, needs);
          return operation.run(call);
        };
        try {
          if (largeBody !== undefined) {
            checkPermission(call, needs);
            largeBody.authorize(call);
          }
          const isWanted = (): boolean => !request.raw.socket.destroyed;
          const response = await (largeBody ? largeBodies.run(identity.realUser ?? user, isWanted, run, busy) : run());
          calls.of(operation.name).count++;
          deps.audit(auditLine('OK', call));
          return reply.code(operation.status ?? 200).send(response);
        } catch (error) {
          const refusal = error instanceof FailureError ? error.failure : undefined;
          refusals.of(operation.name).count++;
          deps.audit(auditLine(refusal?.code === 'AuthorizationException' ? 'UNAUTHORIZED' : 'ERROR', call));
          if (refusal === undefined) throw error;
          if (error instanceof BodyTooLarge) return sendHttpRefusal(reply.header('Connection', 'close'), refusal, 413);
          return sendHttpRefusal(reply, refusal, refusal.code === 'IOException' ? 500 : undefined);
        }
      },
    });
  };
}

function busy(): FailureError {
  return refusalError('RetriableException', 'Too many batches wait at this KMS. Try again later');
}

/** The key that a request names in its body instead of its path. */
function nameIn(body: unknown): string {
  const name: unknown = Object(body).name ?? '';
  if (typeof name === 'string') return name;
  throw refusalError('IllegalArgumentException', 'The request has an invalid name');
}

/** The operation of a request, and its arguments. */
function find(
  method: string,
  url: string,
): ({ operation: KmsOperation } & Pick<KmsRequestContext, 'name' | 'query'>) | Failure {
  const [path = '', ...rest] = url.slice(PREFIX.length).split('?');
  const query = new URLSearchParams(rest.join('?'));
  const [, collection, encoded, resource = ''] = /^(key|keyversion)\/([^/]+)(\/_\w+)?$/.exec(path) ?? [];
  const op = (query.get('eek_op') ?? query.get('op'))?.toLowerCase();
  const route = `${method} ${collection === undefined ? path : `${collection}/*${resource}`}${op === undefined ? '' : `?${op}`}`;
  const operation = BY_ROUTE.get(route);
  if (operation === undefined) return failure('FileNotFoundException', 'The KMS has no such operation');
  try {
    // Hadoop's client encodes names with URLEncoder, which turns a space into a plus.
    return { operation, name: decodeURIComponent(encoded?.replaceAll('+', ' ') ?? ''), query };
  } catch {
    return failure('IllegalArgumentException', 'The request has an invalid name');
  }
}
