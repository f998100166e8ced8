import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { type Failure, FailureError } from '@rfs/base/failure';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { KmsClient } from '@rfs/client/kms';
import { failure } from '@rfs/protocol/exceptions';
import type { KeyProvider } from '../../clients/index.js';
import type { NamenodeEnv } from '../../environment/index.js';

/** The configured KMS; undefined when there is none. It is not called before a zone needs it. */
export function openKeyProvider(config: Config, env: NamenodeEnv, lifecycle: Lifecycle): KeyProvider | undefined {
  const uri = config.get(options.keyProviderPath);
  if (uri === undefined) return undefined;
  const kms = new KmsClient({ uri, config, user: env.user, credentials: env.credentials, clock: env.clock });
  lifecycle.add('KmsClient', () => kms.close());
  const settle = <T>(response: Promise<T>, done: (result: T | Failure) => void): void => {
    const asFailure = (error: unknown): Failure =>
      error instanceof FailureError ? error.failure : failure('IOException', String(error));
    void response.catch(asFailure).then(done);
  };
  return {
    uri,
    cipherOf: (keyName, done) =>
      settle(
        kms.metadata(keyName).then((key) => key?.cipher),
        done,
      ),
    generate: (keyName, count, done) => settle(kms.generate(keyName, count), done),
    reencrypt: (keyName, edeks, done) => settle(kms.reencrypt(keyName, edeks), done),
  };
}
