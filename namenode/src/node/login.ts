import type { Config } from '@rfs/base/config';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { watchDaemonCertificates } from '@rfs/protocol/http';
import { logInDaemon } from '@rfs/protocol/rpc';
import type { NamenodeEnv } from '../environment/index.js';
import { rpcAddress } from '../environment/index.js';

/** Adds the login and the certificates of a namenode or journal node to its environment. Throws StartRefused. */
export async function logInMember(config: Config, system: NamenodeEnv, lifecycle: Lifecycle): Promise<NamenodeEnv> {
  try {
    const env = { ...system, ...logInDaemon(config, 'namenode', rpcAddress(config).host, system, lifecycle) };
    return { ...env, certificates: watchDaemonCertificates(config, env, lifecycle) };
  } catch (error) {
    await lifecycle.close();
    throw error;
  }
}
