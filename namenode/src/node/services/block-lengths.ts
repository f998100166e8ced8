import type { Config } from '@rfs/base/config';
import { type Network, systemNetwork } from '@rfs/base/network';
import { type DatanodeRpcIdentity, fetchVisibleLength } from '@rfs/client/reading';
import { Credentials } from '@rfs/protocol/rpc';
import type { AskBlockLength } from '../../clients/index.js';
import type { NamenodeEnv } from '../../environment/index.js';

/** After this time the next datanode of the pipeline is asked. */
const TIMEOUT_MS = 1500;

/** Asks the datanodes for the length of an open block, as a reader does. */
export function createBlockLengthAsker(
  config: Config,
  { user, credentials, clock }: Pick<NamenodeEnv, 'user' | 'credentials' | 'clock'>,
  network: Network = systemNetwork,
): AskBlockLength {
  const caller: DatanodeRpcIdentity = {
    user,
    network,
    withToken: (token) => (credentials ?? new Credentials(config, {})).withToken(token),
  };
  const settings = { useDatanodeHostname: false, connectTimeoutMs: TIMEOUT_MS, callTimeoutMs: TIMEOUT_MS };
  return (block, done) =>
    void fetchVisibleLength(block, caller, settings, clock).then(
      (found) => done(found.kind === 'known' ? found.lengthBytes : new Error(found.reason)),
      done,
    );
}
