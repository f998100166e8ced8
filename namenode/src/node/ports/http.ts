import { type Address, isWildcardAddress, requireAddress } from '@rfs/base/address';
import type { Config } from '@rfs/base/config';
import { FailureError, isFailure } from '@rfs/base/failure';
import { describeFetchError, HttpClient } from '@rfs/client/http';
import { type HttpAuthenticator, type HttpPorts, httpPortsOf } from '@rfs/protocol/http';
import type { SendPeerHttpRequest } from '../../endpoints/index.js';
import type { NamenodeEnv } from '../../environment/index.js';
import { httpAddress, rpcAddress } from '../../environment/index.js';

/** The HTTP ports of a namenode or journal node. */
export function httpPorts(config: Config, env: NamenodeEnv): HttpPorts {
  const bound = (scheme: 'http' | 'https'): Address => {
    const { bindHost, port } = httpAddress(config, scheme);
    return { host: bindHost, port };
  };
  return httpPortsOf(config, { http: bound('http'), https: bound('https') }, env.certificates);
}

/** The configured host names of the HTTP ports. The first is advertised to clients. */
export function httpHosts(config: Config): [string, ...string[]] {
  const { host } = httpAddress(config);
  const all = [httpAddress(config, 'http'), httpAddress(config, 'https'), rpcAddress(config)];
  return [
    isWildcardAddress(host) ? rpcAddress(config).host : host,
    ...all.flatMap((each) => [each.host, each.bindHost]),
  ];
}

/** In a secure cluster, a request that is passed to another namenode has a token of its caller. */
export function createPeerHttpSender(
  config: Config,
  { user: owner, credentials, log }: NamenodeEnv,
  authenticator: HttpAuthenticator,
): SendPeerHttpRequest {
  const client = new HttpClient({ config, user: owner, credentials });
  const identity = { user: owner, realUser: undefined, authMethod: 'SIMPLE', clientAddress: '' } as const;
  let lastWarning = '';
  return async (address, path, init, login = { identity, token: undefined }) => {
    if (login === 'own credentials') return client.fetch(client.urlOf(requireAddress(address), path), init);
    const token = authenticator.tokenFor(login);
    if (isFailure(token)) throw new FailureError(token);
    const caller = client.as({ user: login.identity.user, bearer: token });
    return caller.fetch(caller.urlOf(requireAddress(address), path), init).catch((error: Error) => {
      // The console treats every error as a namenode that is down, but certificate errors persist, so they are logged.
      const reason = describeFetchError(error);
      if (reason !== lastWarning && /certificate|trust store/i.test(reason)) {
        lastWarning = reason;
        log.warn('the certificate of another namenode is not trusted', { address, reason });
      }
      throw error;
    });
  };
}
