import type { Failure } from '@rfs/base/failure';
import type { JavaPattern } from '@rfs/base/java-text';
import { failure } from '@rfs/protocol/exceptions';
import { httpLoginOf } from '@rfs/protocol/http';
import type { Identity } from '@rfs/protocol/service';
import type { FastifyRequest } from 'fastify';
import type { Caller } from '../../namespace/index.js';
import { identityForPermissionChecks } from '../nameservice-http-client.js';

export interface HttpCallerOptions {
  /** The pattern that unauthenticated user names must match. */
  readonly userPattern: JavaPattern;
  /** `operation` names the request in Ranger's audit log. */
  readonly resolve: (identity: Identity, operation: string, done: (caller: Caller | Failure) => void) => void;
}

/** The caller of a request with their groups, for checks of permissions. */
export async function resolveHttpCaller(
  request: FastifyRequest,
  options: HttpCallerOptions,
): Promise<Caller | Failure> {
  const { identity } = httpLoginOf(request);
  const named = identity.authMethod === 'SIMPLE' ? [identity.realUser ?? identity.user, identity.user] : [];
  const wrong = named.find((name) => !options.userPattern.whole.test(name));
  if (wrong !== undefined) {
    const text = `Invalid value: "${wrong}" does not belong to the domain ${options.userPattern.text}`;
    return failure('IllegalArgumentException', text);
  }
  const operation = request.routeOptions.url ?? '';
  return new Promise((done) => options.resolve(identityForPermissionChecks(request, identity), operation, done));
}
