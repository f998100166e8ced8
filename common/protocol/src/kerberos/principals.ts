import { type Config, kerberosOptions as options } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import { reverseLookup } from '@rfs/base/network';
import { failure, type HdfsFailure } from '../exceptions/index.js';
import { withRealm } from './login.js';
import { substitutePrincipalHost } from './names.js';

export type DaemonKind = 'namenode' | 'datanode';
/** Apache's journal nodes are called only during a migration or a rollback. */
export type ServerKind = DaemonKind | 'journalnode';

const SETTINGS = {
  namenode: {
    principal: options.namenodePrincipal,
    keytab: options.namenodeKeytab,
    pattern: options.namenodePrincipalPattern,
  },
  datanode: {
    principal: options.datanodePrincipal,
    keytab: options.datanodeKeytab,
    pattern: options.datanodePrincipalPattern,
  },
  journalnode: { principal: options.journalnodePrincipal, pattern: options.journalnodePrincipalPattern },
};

/** The principal of a daemon on `host`, and the file with its keys. Throws StartRefused if a setting is missing. */
export function daemonKeytab(config: Config, kind: DaemonKind, host: string): { principal: string; path: string } {
  const settings = SETTINGS[kind];
  const [principal, path] = [config.get(settings.principal), config.get(settings.keytab)];
  if (principal === undefined || path === undefined) {
    throw new StartRefused(`With Kerberos, a ${kind} needs ${settings.principal.key} and ${settings.keytab.key}`);
  }
  if (!principal.includes('/')) {
    throw new StartRefused(`${settings.principal.key} is ${principal}, but it needs a host, as in ${kind}/_HOST@REALM`);
  }
  return { principal: withRealm(substitutePrincipalHost(principal, host)), path };
}

/** True when `principal` is that of a datanode. `_HOST` stands for any host, so this does not depend on DNS. */
export function isDatanodePrincipal(config: Config, principal: string): boolean {
  const configured = config.get(options.datanodePrincipal);
  const host = /\/([^@]*)/.exec(principal)?.[1];
  return configured !== undefined && !!host && withRealm(substitutePrincipalHost(configured, host)) === principal;
}

/** A server as a client sees it. */
export interface DialledServer {
  /** The kinds of daemon that the server may be. */
  readonly kinds: readonly ServerKind[];
  /** The name that was dialled, and the numeric address. */
  readonly host: string;
  readonly address: string;
}

/**
 * The principal to authenticate to, if the `service/host` that a server advertises is the one that the configuration
 * expects (SaslRpcClient.getServerPrincipal). Otherwise anyone with any key of the realm could impersonate the server.
 */
export async function checkServerPrincipal(
  config: Config,
  advertised: string,
  server: DialledServer,
): Promise<string | HdfsFailure> {
  const expected: string[] = [];
  for (const { principal, pattern } of server.kinds.map((kind) => SETTINGS[kind])) {
    const [configured, glob] = [config.get(principal), config.get(pattern)];
    const realm = configured?.split('@')[1];
    const claimed = realm === undefined ? withRealm(advertised) : `${advertised}@${realm}`;
    if (glob !== undefined) {
      if (globPattern(glob).test(claimed)) return claimed;
      expected.push(`${glob} (${pattern.key})`);
    } else if (configured !== undefined) {
      const at = (host: string): string => withRealm(substitutePrincipalHost(configured, host));
      if (at(server.host) === claimed) return claimed;
      if (configured.includes('_HOST') && at(await reverseLookup(server.address)) === claimed) return claimed;
      expected.push(`${at(server.host)} (${principal.key})`);
    } else expected.push(`nothing, because ${principal.key} is not set`);
  }
  const text = `Server has invalid Kerberos principal: ${advertised}, expecting: ${expected.join(' or ')}`;
  return failure('IllegalArgumentException', text);
}

/** GlobPattern: `*`, `?`, `[ab]` and `{a,b}`. */
function globPattern(glob: string): RegExp {
  const special: Record<string, string> = { '*': '.*', '?': '.', '{': '(?:', '}': ')', ',': '|' };
  return new RegExp(`^(?:${glob.replace(/[*?{},.+^$()|]/g, (mark) => special[mark] ?? `\\${mark}`)})$`);
}
