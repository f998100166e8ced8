export type { Address } from '../address/index.js';
export { type ConfResponse, confPage } from './conf-page.js';
export { Config, type ConfigRule, type ConfigSources, loadConfig, restoreConfig } from './config.js';
export { ConfigError } from './errors.js';
export { readConfigDirectory, readConfigFile } from './files.js';
export { hadoopDefault } from './hadoop/hadoop-default.js';
export { otherSettingsPage } from './hadoop/other-settings.js';
export { editDistance } from './hadoop/similar.js';
export { surveySettings } from './hadoop/survey.js';
export { parseHadoopXml, writeHadoopXml, type XmlProperty } from './hadoop-xml.js';
export { type Option, type OptionTable, option, optional } from './option.js';
export { balancerOptions } from './options/balancer.js';
export { PORT_IN_KEY } from './options/call-queue.js';
export { clientOptions, clientRules } from './options/client.js';
export { datanodeOptions, datanodeRules } from './options/datanode.js';
export { flightOptions } from './options/flight.js';
export { namenodeOptions, namenodeRules } from './options/namenode.js';
export { s3Options } from './options/s3.js';
export { KMS_URI } from './options/security/encryption.js';
export {
  httpSchemeOf,
  httpSecurityOptions,
  httpSecurityRules,
  httpsOptions,
} from './options/security/http-security.js';
export { kerberosOptions, serviceAclOptions } from './options/security/kerberos.js';
export { kmsOptions, kmsRules } from './options/security/kms.js';
export { LDAP_MAPPING } from './options/security/ldap.js';
export { policyOptions } from './options/security/policies.js';
export { hasPortResolver, portProtectionOptions } from './options/security/port-protection.js';
export { securityOptions } from './options/security/security.js';
export { userOptions } from './options/security/users.js';
export { tracingOptions } from './options/tracing.js';
export { webOptions } from './options/web.js';
export { configurationPage } from './page.js';
export type { ConfigSnapshot } from './properties.js';
export { secretsIn, withoutPassword } from './secrets.js';
export { isSecure } from './secure.js';
export { type SettingFacts, settingsOf } from './settings.js';
export { type PostgresLocation, parseStoreUrl, storeWarning, type TikvLocation } from './store-url.js';
export type { OptionType } from './types.js';
export * as types from './types.js';
