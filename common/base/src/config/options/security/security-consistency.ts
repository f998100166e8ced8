import type { Address } from '../../../address/index.js';
import type { Config, ConfigRule } from '../../config.js';
import type { Option } from '../../option.js';
import { isSecure } from '../../secure.js';
import { dataPortSecurityOptions, transferProtectionOptions } from './data-transfer.js';
import { httpsOptions } from './http-security.js';
import { kerberosOptions } from './kerberos.js';
import { securityOptions } from './security.js';

const { authentication, tlsDirectory } = securityOptions;
const { blockTokens } = dataPortSecurityOptions;
const { dataTransferProtection, encryptDataTransfer } = transferProtectionOptions;
const { httpPolicy } = httpsOptions;
const { rpcProtection } = kerberosOptions;

function whenClosed(options: readonly Option<unknown>[], isMet: (config: Config) => boolean, why: string): ConfigRule {
  return {
    options: [authentication, ...options],
    check: (config) => (!isSecure(config) || isMet(config) ? undefined : why),
  };
}

/** Daemons refuse a configuration that secures only some of their ports (DataNode.checkSecureConfig). */
export const securityConsistencyRules: readonly ConfigRule[] = [
  {
    options: [rpcProtection, authentication],
    check: (config) =>
      isSecure(config) || config.get(rpcProtection).includes('authentication')
        ? undefined
        : `RPC protection requires authentication: also set ${authentication.key}, or the variable RFS_AUTHENTICATION`,
  },
  whenClosed(
    [tlsDirectory],
    (config) => config.get(authentication) !== 'token' || config.get(tlsDirectory) !== undefined,
    `without Kerberos, daemons and administrators need a certificate: set ${tlsDirectory.key} (see rfs cert --help)`,
  ),
  whenClosed(
    [blockTokens],
    (config) => config.get(blockTokens),
    `datanodes would serve any client that knows a block's id: set ${blockTokens.key} to true`,
  ),
  whenClosed(
    [encryptDataTransfer, dataTransferProtection],
    (config) => config.get(encryptDataTransfer) || (config.get(dataTransferProtection) ?? []).length > 0,
    `anyone could impersonate a datanode and collect block tokens: set ${encryptDataTransfer.key} or ${dataTransferProtection.key}`,
  ),
  whenClosed(
    [encryptDataTransfer],
    (config) => config.get(authentication) !== 'token' || config.get(encryptDataTransfer),
    `without Kerberos, Hadoop's clients authenticate on the data port only if it is encrypted: set ${encryptDataTransfer.key} to true`,
  ),
  whenClosed(
    [httpPolicy],
    (config) => config.get(httpPolicy) === 'HTTPS_ONLY',
    `tokens and cookies would cross the network in plain text: set ${httpPolicy.key} to HTTPS_ONLY`,
  ),
];

const FIRST_UNPRIVILEGED_PORT = 1024;

/** Hadoop's client trusts a privileged data port, unless the cluster encrypts (SaslDataTransferClient.send). */
export function unprivilegedDataPortRule(dataAddress: Option<Address>): ConfigRule {
  return whenClosed(
    [dataAddress],
    (config) => {
      const { port } = config.get(dataAddress);
      return port === 0 || port >= FIRST_UNPRIVILEGED_PORT || config.get(encryptDataTransfer);
    },
    `Hadoop's clients skip SASL on a privileged port, and would be refused: set ${dataAddress.key} to a port of at least ${FIRST_UNPRIVILEGED_PORT}`,
  );
}
