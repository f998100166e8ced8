import type { Readable } from 'node:stream';
import { FailureError, isFailure } from '@rfs/base/failure';
import {
  API,
  type CallerOptions,
  callerOf,
  REFUSAL_RESPONSES,
  refuseOthers,
  USER_PARAMETERS,
} from '@rfs/namenode/endpoints';
import { superuserRefusal } from '@rfs/protocol/exceptions';
import { refuse } from '@rfs/protocol/http';
import type { FastifyInstance } from 'fastify';

export const BACKUP_PATH = `${API}/backup`;

const MEDIA_TYPE = 'application/octet-stream';

export interface BackupEndpointOptions {
  readonly callers: CallerOptions;
  /** Begins a backup for this user. Rejects with FailureError. */
  readonly openBackup: (user: string) => Promise<Readable>;
}

/** Sends a backup of all nameservices to a superuser. */
export function addBackup(scope: FastifyInstance, { callers, openBackup }: BackupEndpointOptions): void {
  const running = new Set<Readable>();
  refuseOthers(scope, BACKUP_PATH, ['GET']);
  scope.get(BACKUP_PATH, async (request, reply) => {
    const caller = await callerOf(request, callers);
    if (isFailure(caller)) return refuse(reply, caller);
    if (!caller.superuserByRight) return refuse(reply, superuserRefusal(caller.user));
    if (request.method === 'HEAD') return reply.type(MEDIA_TYPE).send();
    try {
      const bytes = await openBackup(caller.user);
      running.add(bytes.once('close', () => running.delete(bytes)));
      return reply.type(MEDIA_TYPE).send(bytes);
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      return refuse(reply, error.failure);
    }
  });
  scope.addHook('preClose', (done) => {
    for (const bytes of running) bytes.destroy();
    done();
  });
}

/** The endpoint in OpenAPI's format. */
export const BACKUP_OPERATION = {
  operationId: 'backup',
  summary: 'A backup of all nameservices, for a superuser. "rfs backup --verify" checks that it is complete.',
  parameters: USER_PARAMETERS,
  responses: { '200': { description: 'The file.', content: { [MEDIA_TYPE]: {} } }, ...REFUSAL_RESPONSES },
};
