import type { Readable } from 'node:stream';
import { FailureError, isFailure } from '@rfs/base/failure';
import {
  API_PATH_PREFIX,
  type HttpCallerOptions,
  OPENAPI_REFUSAL_RESPONSES,
  OPENAPI_USER_PARAMETERS,
  refuseUnsupportedHttpMethods,
  resolveHttpCaller,
} from '@rfs/namenode/endpoints';
import { superuserRefusal } from '@rfs/protocol/exceptions';
import { FINITE_TRANSFER, sendHttpRefusal } from '@rfs/protocol/http';
import type { FastifyInstance } from 'fastify';

export const BACKUP_API_PATH = `${API_PATH_PREFIX}/backup`;

const MEDIA_TYPE = 'application/octet-stream';

export interface BackupEndpointOptions {
  readonly callers: HttpCallerOptions;
  /** Begins a backup for this user. Rejects with FailureError. */
  readonly openBackup: (user: string) => Promise<Readable>;
}

/** Sends a backup of all nameservices to a superuser. */
export function addBackupRoute(scope: FastifyInstance, { callers, openBackup }: BackupEndpointOptions): void {
  const running = new Set<Readable>();
  refuseUnsupportedHttpMethods(scope, BACKUP_API_PATH, ['GET']);
  scope.get(BACKUP_API_PATH, { config: FINITE_TRANSFER }, async (request, reply) => {
    const caller = await resolveHttpCaller(request, callers);
    if (isFailure(caller)) return sendHttpRefusal(reply, caller);
    if (!caller.superuserByRight) return sendHttpRefusal(reply, superuserRefusal(caller.user));
    if (request.method === 'HEAD') return reply.type(MEDIA_TYPE).send();
    try {
      const bytes = await openBackup(caller.user);
      running.add(bytes.once('close', () => running.delete(bytes)));
      return reply.type(MEDIA_TYPE).send(bytes);
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      return sendHttpRefusal(reply, error.failure);
    }
  });
  scope.addHook('preClose', (done) => {
    for (const bytes of running) bytes.destroy();
    done();
  });
}

/** The endpoint in OpenAPI's format. */
export const BACKUP_OPENAPI_OPERATION = {
  operationId: 'backup',
  summary: 'A backup of all nameservices, for a superuser. "rfs backup --verify" checks that it is complete.',
  parameters: OPENAPI_USER_PARAMETERS,
  responses: { '200': { description: 'The file.', content: { [MEDIA_TYPE]: {} } }, ...OPENAPI_REFUSAL_RESPONSES },
};
