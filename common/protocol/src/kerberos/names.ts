import { hostname } from 'node:os';
import { type Config, ConfigError, kerberosOptions as options, securityOptions, types } from '@rfs/base/config';
import { failure, type HdfsFailure } from '../exceptions/index.js';
import { defaultRealm } from './login.js';

/** Returns the user name of a principal. A name without a host and a realm stays as it is. */
export type AuthToLocal = (principal: string) => string | HdfsFailure;

/** Gets the realm and then the components of a principal. Undefined when the rule does not apply. */
type Rule = (parts: readonly string[]) => string | undefined;

/** In an insecure cluster, every realm is dropped (HadoopKerberosName.setConfiguration). */
const RULES_WITHOUT_KERBEROS = 'RULE:[1:$1] RULE:[2:$1] DEFAULT';
const RULE = /\s*(?:DEFAULT|RULE:\[(\d+):([^\]]*)\](?:\(([^)]*)\))?(?:s\/([^/]*)\/([^/]*)\/(g)?)?)\/?(L)?\s*/y;
const PRINCIPAL = /^([^/@]+)(?:\/([^/@]+))?(?:@([^/@]+))?$/;

/** True when callers authenticate with Kerberos. */
export function usesKerberos(config: Config): boolean {
  return config.get(securityOptions.authentication) === 'kerberos';
}

/**
 * Replaces `_HOST` in a principal by `host` in lower case (SecurityUtil.getServerPrincipal). An address that stands for
 * all interfaces means this machine.
 */
export function substitutePrincipalHost(principal: string, host: string): string {
  const name = ['', '0.0.0.0', '::'].includes(host) ? hostname() : host;
  return principal.replace(/^([^/@]+)\/_HOST(?=@|$)/, (_, service) => `${service}/${name.toLowerCase()}`);
}

/**
 * The rules of hadoop.security.auth_to_local (KerberosName). Throws ConfigError.
 * @param realm the realm that DEFAULT accepts; by default that of krb5.conf, if Kerberos is configured
 */
export function authToLocalFrom(config: Config, realm?: string): AuthToLocal {
  const configured = config.get(options.authToLocal);
  // A secure cluster without Kerberos has no principals, and its user names may be email addresses.
  if (configured === undefined && config.get(securityOptions.authentication) === 'token') return (name) => name;
  const text = configured ?? (usesKerberos(config) ? 'DEFAULT' : RULES_WITHOUT_KERBEROS);
  const rules = parseRules(text, realm ?? (usesKerberos(config) ? defaultRealm() : undefined));
  if (typeof rules === 'string') {
    const { key } = options.authToLocal;
    const expected = `expected DEFAULT or RULE:[n:format](pattern)s/from/to/g/L at "${rules}"`;
    throw new ConfigError([{ key, value: text, source: config.sourceOf(options.authToLocal), expected }]);
  }
  const isStrict = config.get(options.authToLocalMechanism) === 'hadoop';
  return (principal) => shortName(principal, rules, isStrict);
}

function shortName(principal: string, rules: readonly Rule[], isStrict: boolean): string | HdfsFailure {
  const refusal = (why: string): HdfsFailure =>
    failure('AccessControlException', `Illegal principal name ${principal}: ${why}`);
  if (!principal.includes('@') && !principal.includes('/')) return principal;
  const [, first, host, realm = ''] = PRINCIPAL.exec(principal) ?? [];
  // A backslash quotes a separator, so the parts would not be those that the KDC means.
  if (first === undefined || principal.includes('\\')) return refusal('Malformed Kerberos name');
  const parts = host === undefined ? [realm, first] : [realm, first, host];
  for (const rule of rules) {
    const name = rule(parts);
    if (name === undefined) continue;
    const isSimple = name !== '' && !(isStrict && /[/@]/.test(name));
    return isSimple ? name : refusal(`Non-simple name ${name} after a rule of ${options.authToLocal.key}`);
  }
  return isStrict ? refusal(`No rules applied to ${principal}. Add one to ${options.authToLocal.key}`) : principal;
}

/** Parses the rules. On error, returns the text from the first invalid rule on. */
function parseRules(text: string, realm: string | undefined): Rule[] | string {
  const rules: Rule[] = [];
  for (let at = 0; at < text.trimEnd().length; at = RULE.lastIndex) {
    RULE.lastIndex = at;
    const match = RULE.exec(text);
    const rule = match === null ? undefined : ruleOf(match, realm);
    if (rule === undefined) return text.slice(at).trim();
    const lowers = match?.[7] !== undefined;
    rules.push(lowers ? (parts) => rule(parts)?.toLowerCase() : rule);
  }
  return rules;
}

function ruleOf(match: RegExpExecArray, realm: string | undefined): Rule | undefined {
  const [, count, format = '', filter = '.*', from, to = '', global = ''] = match;
  if (count === undefined) return (parts) => (parts[0] === realm ? parts[1] : undefined);
  const [accepted, replaced] = [filter, from ?? ''].map((source) => types.regexSetting().parse(source));
  const refersToMissingComponent = [...format.matchAll(/\$(\d*)/g)].some(
    ([, n]) => n === '' || Number(n) > Number(count),
  );
  if (accepted === undefined || replaced === undefined || refersToMissingComponent) return undefined;
  const pattern = new RegExp(from ?? '', global);
  const replacement = to.replace(/\\(.)|\$0/g, (_, quoted) =>
    quoted === undefined ? '$&' : quoted.replace('$', '$$$$'),
  );
  return (parts) => {
    if (parts.length - 1 !== Number(count)) return undefined;
    const base = format.replace(/\$(\d+)/g, (_, index) => parts[Number(index)] as string);
    if (!accepted.whole.test(base)) return undefined;
    return from === undefined ? base : base.replace(pattern, replacement);
  };
}
