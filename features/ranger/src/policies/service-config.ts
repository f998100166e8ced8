// The settings that Ranger Admin sends with the policies, in the field `serviceConfig`.
import {
  countRegexGroups,
  type PrincipalNameConversion,
  type RangerPolicySet,
  type RegexSubstitution,
} from '@rfs/namenode/policy-engine';
import type { PolicyFindingCollector } from './findings.js';
import type { JsonObjectReader } from './json.js';

/** The keys that rfs implements. `service.admins` concerns only the editing of policies. */
const KNOWN_KEYS = [
  /^ranger\.plugin\.(super\.(users|groups)|audit\.(filters|exclude\.(users|groups|roles))|service\.admins)$/,
  /^ranger\.plugins\.conf\.ldap\.(user|group)name\.caseconversion$/,
  /^ranger\.plugins\.conf\.mapping\.((user|group)name\.(handler|regex(\.\d+)?)|regex\.separator)$/,
];
/** Makes Ranger's plugin download the policies before each check. */
const SYNCHRONOUS_REFRESH = 'ranger.plugin.hdfs.policy.refresh.synchronous';
const PREFIX = 'ranger.plugins.conf';
const REGEX_HANDLER = 'org.apache.ranger.ugsyncutil.transform.RegEx';
const LETTER_CASES = ['none', 'lower', 'upper'] as const;
/** Ranger inserts the separator into a regular expression without quoting it. */
const SEPARATOR = /^[/#!%,:;=@~_]$/;
/** Valid in Java and in RE2, but with different meanings: nested and intersected classes, `\v`, numeric escapes, `(?U)`. */
const AMBIGUOUS_SYNTAX = /^(?:\\.|[^\\])*(?:\[(?:\\.|[^\]\\])*(?:\[|&&)|\\[v\d]|\(\?[a-z-]*U)/s;
const MAX_RULE_LENGTH = 1000;

/** Reports each key that rfs neither implements nor knows to be harmless. */
export function checkServiceConfig(config: JsonObjectReader, findings: PolicyFindingCollector): void {
  for (const key of config.names) {
    const isOff = key === SYNCHRONOUS_REFRESH && config.option(key).toLowerCase() !== 'true';
    if (!isOff && !KNOWN_KEYS.some((known) => known.test(key)))
      findings.ignored(config, `has the key ${key}, which rfs does not support`);
  }
}

/** The conversions of names (RangerAuthContext). Undefined if rfs cannot reproduce them, which is reported. */
export function parseNameConversions(
  config: JsonObjectReader,
  findings: PolicyFindingCollector,
): RangerPolicySet['conversions'] {
  const [users, groups] = [conversionOf('username', config, findings), conversionOf('groupname', config, findings)];
  return users && groups && { users, groups };
}

function conversionOf(
  kind: string,
  config: JsonObjectReader,
  findings: PolicyFindingCollector,
): PrincipalNameConversion | undefined {
  const report = (key: string, what: string): undefined =>
    void findings.ignored(config, `has ${key}=${config.text(key)}, ${what}`);
  const unsupported = (key: string) =>
    report(key, 'which rfs does not support, so no name in a policy can be evaluated');
  const caseKey = `${PREFIX}.ldap.${kind}.caseconversion`;
  const letterCase = LETTER_CASES.find((each) => each === (config.text(caseKey).toLowerCase() || 'none'));
  if (letterCase === undefined) report(caseKey, 'which is not none, lower or upper');
  const [handlerKey, separatorKey] = [`${PREFIX}.mapping.${kind}.handler`, `${PREFIX}.mapping.regex.separator`];
  const handler = config.text(handlerKey);
  if (handler !== '' && handler !== REGEX_HANDLER) return unsupported(handlerKey);
  const separator = config.text(separatorKey, '/');
  // As in Ranger, a later rule with the same pattern takes the place of the earlier one.
  const byPattern = new Map<string, RegexSubstitution>();
  for (const key of ruleKeys(`${PREFIX}.mapping.${kind}.regex`, config, findings)) {
    if (handler === '') {
      report(key, `which has no effect without ${handlerKey}`);
      continue;
    }
    if (!SEPARATOR.test(separator)) return unsupported(separatorKey);
    const rules = [...config.text(key).matchAll(new RegExp('s/([^/]+)/([^/]*)/'.replaceAll('/', separator), 'g'))];
    if (rules.length === 0) report(key, 'which does not have the form s/PATTERN/REPLACEMENT/');
    for (const [rule, pattern = '', replacement = ''] of rules) {
      const substitution = rule.length > MAX_RULE_LENGTH ? undefined : substitutionOf(pattern, replacement);
      if (substitution === undefined) return unsupported(key);
      byPattern.set(pattern, substitution);
    }
  }
  return { letterCase: letterCase ?? 'none', substitutions: [...byPattern.values()] };
}

/** The keys `FIRST`, `FIRST.1` and so on that have a rule. As in Ranger, the first gap ends the list. */
function ruleKeys(first: string, config: JsonObjectReader, findings: PolicyFindingCollector): string[] {
  const keys: string[] = [];
  for (let key = first; config.has(key); key = `${first}.${keys.length}`) keys.push(key);
  const stray = config.names.find((key) => key.startsWith(`${first}.`) && !keys.includes(key));
  if (stray !== undefined) findings.ignored(config, `has the key ${stray} after a gap in the numbers of the rules`);
  return keys.filter((key) => config.text(key) !== '');
}

/** Translates the arguments of Java's `replaceAll`. Undefined if they are invalid or not supported. */
function substitutionOf(pattern: string, text: string): RegexSubstitution | undefined {
  const groupCount = AMBIGUOUS_SYNTAX.test(pattern) ? undefined : countRegexGroups(pattern);
  // With more groups, a reference could have two digits.
  if (groupCount === undefined || groupCount > 9) return undefined;
  const replacement: (string | number)[] = [];
  for (const [token, escaped, group] of text.matchAll(/\\(.)|\$0*(\d)|./gs)) {
    if (token === '$' || token === '\\' || Number(group) > groupCount) return undefined;
    replacement.push(group === undefined ? (escaped ?? token) : Number(group));
  }
  return { pattern, replacement };
}
