// The keys that the HDFS plugin of Ranger 2.9 reads from its files, apart from those that are options of rfs.
import type { Config, ConfigError, OptionTable } from '@rfs/base/config';

interface KeyGroup {
  readonly keys: RegExp;
  /** The values that rfs accepts. An empty value is always accepted. */
  readonly accepted: RegExp;
  /** Why the keys are harmless, or why other values are refused. */
  readonly reason: string;
}

const ANY = /^/;
const NONE = /^$/;
const FALSE = /^false$/i;
/** Ranger's keys, without those of its plugins for other services. */
const RANGER_KEY = /^(xasecure\.|ranger\.(?!plugin\.(?!hdfs\.)))/;
const UNKNOWN = 'the plugin of Ranger 2.9 has no such key, so its effect on access is unknown';

/** @param keys separated by white space. A leading dot stands for `ranger.plugin.hdfs.`, and `*` for any text */
function group(accepted: RegExp, reason: string, keys: string): KeyGroup {
  const patterns = keys
    .split(/\s+/)
    .map((key) => key.replace(/^\./, 'ranger.plugin.hdfs.').replaceAll('.', '\\.').replaceAll('*', '.*'));
  return { keys: new RegExp(`^(${patterns.join('|')})$`), accepted, reason };
}

/** The first group that has a key applies. */
const GROUPS: readonly KeyGroup[] = [
  group(NONE, 'rfs does not evaluate the policies of chained services', '.chained.services'),
  group(FALSE, 'rfs does not look users up by their email addresses', '.convert.emailToUser'),
  group(FALSE, 'rfs always makes the access checks that HDFS makes', 'ranger.hdfs.authz.enable.optimization'),
  group(/^\.$/, '{BASE_FILENAME} always ends at the last dot', '.filename.extension.separator'),
  group(
    NONE,
    'rfs reads expiry dates only as yyyy/MM/dd or ISO 8601',
    'ranger.plugin.tag.attr.additional.date.formats',
  ),
  group(
    FALSE,
    'rfs always updates and evaluates all policies, tags and conditions',
    `.policyengine.option.disable.context.enrichers .policyengine.option.disable.custom.conditions
    .policyengine.option.disable.tagpolicy.evaluation .policyengine.option.disable.policy.refresher
    .policyengine.option.disable.tag.retriever .policyengine.option.disable.userstore.retriever`,
  ),
  group(
    /^org\.apache\.ranger\.[\w.]+\.RangerAdmin(RESTClient|Jersey2RESTClient|UserStoreRetriever)$/,
    'rfs reads policies and users only from Ranger Admin or from rfs.ranger.policy.file',
    '.policy.source.impl userStoreRetrieverClassName',
  ),
  group(
    FALSE,
    "rfs logs in with policy.rest.client.username, or else with the namenode's Kerberos ticket",
    '.forceNonKerberos .forceSecureEndpointAccess .ugi.initialize .policy.rest.client.jwt.source',
  ),
  group(
    ANY,
    'they have an effect only with one of the refused settings above',
    `.chained.services.* .bypass.chained.plugin.evaluation.if.access.is.determined .policy.source.*.path .ugi.*
    .policy.rest.client.jwt.*`,
  ),
  group(ANY, 'they are the defaults of access.cluster.name and .type', '.ambari.cluster.name .ambari.cluster.type'),
  group(
    ANY,
    'rfs uses the trust store and detects its type. If Ranger Admin requires the client certificate, downloads fail',
    'xasecure.policymgr.clientssl.truststore* xasecure.policymgr.clientssl.keystore* ranger.keystore.file.type',
  ),
  group(
    ANY,
    'rfs downloads whole documents with its own timeouts, and keeps them in the namespace',
    `.policy.cache.dir .disable.cache.if.servicenotfound .preserve.deltas *max.versions.to.preserve .supports.policy.deltas
    .supports.tag.deltas .supports.in.place.*.updates .policy.rest.client.*.timeoutMs .policy.rest.client.max.retry.attempts
    .policy.rest.client.retry.interval.ms .policy.rest.client.cookie.enabled .policy.rest.client.session.cookie.name
    .enable.implicit.userstore.enricher userStoreRefresherPollingInterval`,
  ),
  group(
    ANY,
    "they tune the speed or the memory use of Ranger's engine",
    `.dedup.strings .null_safe.supplier .policyengine.option.optimize.* .policyengine.option.cache.audit.results
    .policyengine.option.disable.trie.lookup.prefilter .policyengine.option.enable.resourcematcher.reuse
    .policyengine.option.evaluator.type ranger.plugin.*.policyengine.auditcachesize
    ranger.policyengine.trie.builder.thread.count ranger.perf.aggregate.data*`,
  ),
  group(
    ANY,
    'the check of a recursive delete is at least as strict as with any of their values',
    'ranger.optimize-subaccess-authorization .use.legacy.subaccess.authorization',
  ),
  group(
    ANY,
    'they do not affect the access checks of HDFS in Ranger either',
    `.service.admins .is.fallback.supported .use.x-forwarded-for.ipaddress .trusted.proxy.ipaddresses
    .policyengine.option.disable.role.resolution ranger.servicedef.enable*`,
  ),
  group(
    ANY,
    'they route, label or omit audit records, all of which rfs writes to rfs.ranger.audit.file',
    'xasecure.audit.* xasecure.auditlog.* .audit.exclude.users .audit.exclude.groups .audit.exclude.roles',
  ),
];

/** The settings of Ranger's plugin that are neither among the `implemented` options nor known to be harmless. */
export function unsupportedSettings(config: Config, implemented: OptionTable): ConfigError['problems'] {
  const options = new Set(Object.values(implemented).map(({ key }) => key));
  return config.explicitKeys().flatMap((key) => {
    const found = GROUPS.find(({ keys }) => keys.test(key));
    if (options.has(key) || (found === undefined && !RANGER_KEY.test(key))) return [];
    const value = config.raw(key) ?? '';
    if (value === '' || found?.accepted.test(value)) return [];
    const expected = `${found?.reason ?? UNKNOWN}. Check that no denial depends on this setting, and remove it`;
    return [{ key, value: config.redacted(key) ?? '', source: config.sourceOf({ key }), expected }];
  });
}
