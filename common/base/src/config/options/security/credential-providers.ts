import { defineOption, defineOptionalOption } from '../../option.js';
import { booleanSetting, listSetting, stringSetting } from '../../option-types.js';

const KEY = 'hadoop.security.credential.provider.path';

const providersOfSslFile = (side: 'server' | 'client') =>
  defineOptionalOption({
    key: `rfs.ssl.${side}.credential.provider.path`,
    type: listSetting(),
    help: `Credential files with the passwords ssl.${side}.*. It is set by ${KEY} in ssl-${side}.xml.`,
    internal: true,
  });

/** Where passwords are looked up before the settings (Configuration.getPassword). */
export const credentialProviderOptions = {
  credentialProviders: defineOptionalOption({
    key: KEY,
    type: listSetting(),
    help: 'Credential files with the passwords for LDAP, as jceks://file/PATH or localjceks://file/PATH.',
  }),
  clearTextFallback: defineOption({
    key: 'hadoop.security.credential.clear-text-fallback',
    type: booleanSetting(),
    default: 'true',
    help: 'Whether a password that no credential file has is taken from the settings.',
  }),
  sslServerProviders: providersOfSslFile('server'),
  sslClientProviders: providersOfSslFile('client'),
  credentialFilePassword: defineOption({
    key: 'rfs.credential-file.password',
    variable: 'HADOOP_CREDSTORE_PASSWORD',
    type: stringSetting(),
    default: 'none',
    help: "The password of all credential files, including that of Ranger's plugin.",
  }),
};
