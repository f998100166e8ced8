import { type Failure, isFailure } from '@rfs/base/failure';
import type { TokenProto } from '@rfs/protocol/messages';
import type { ResponseOf } from '@rfs/protocol/service';
import type { ValidToken } from '@rfs/protocol/tokens';
import { assertInvariant } from '../world/invariant.js';
import { SIM_SUPERUSER } from './calls.js';
import type { SimClientJob } from './steps.js';

/** Gets a delegation token, renews it and cancels it. Any namenode must know at once of each step. */
export function* exerciseTokenLifecycle(): SimClientJob {
  const got = (yield { type: 'ask', method: 'getDelegationToken', request: { renewer: SIM_SUPERUSER } }) as object;
  if (isFailure(got)) return;
  const { token } = got as { readonly token: TokenProto };
  yield* logIn(token, true);
  yield { type: 'ask', method: 'renewDelegationToken', request: { token } };
  if (isFailure(yield { type: 'ask', method: 'cancelDelegationToken', request: { token } })) return;
  yield* logIn(token, false);
}

/** Creates an S3 key and revokes it. A gateway, and the token that it got, must follow at once. */
export function* exerciseS3KeyLifecycle(): SimClientJob {
  const created = (yield { type: 'ask', method: 'rfsCreateS3Key', request: {} }) as
    | ResponseOf<'rfsCreateS3Key'>
    | Failure;
  if (isFailure(created)) return;
  const request = { accessKeyId: created.accessKeyId };
  const found = (yield { type: 'ask', method: 'rfsGetS3Secret', request }) as ResponseOf<'rfsGetS3Secret'> | Failure;
  if (isFailure(found)) return;
  assertInvariant(
    found.secret?.secretKey === created.secretKey,
    'token',
    () => 'a gateway does not get the secret of a new S3 key',
  );
  const token = found.secret?.token as TokenProto;
  yield* logIn(token, true);
  if (isFailure(yield { type: 'ask', method: 'rfsRevokeS3Key', request })) return;
  yield* logIn(token, false);
}

function* logIn({ identifier, password }: TokenProto, isValid: boolean): SimClientJob {
  const found = (yield { type: 'login', identifier }) as ValidToken | Failure | undefined;
  // A namenode may say that it cannot tell.
  if (found === undefined || (isFailure(found) && found.code !== 'InvalidToken')) return;
  const works = !isFailure(found) && Buffer.from(found.password).equals(password);
  assertInvariant(works === isValid, 'token', () => (isValid ? 'a new token is refused' : 'a cancelled token works'));
}
