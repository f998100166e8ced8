import type { ConfigRule } from '../../config.js';
import { defineOptionalOption } from '../../option.js';
import { stringSetting } from '../../option-types.js';

const AUTHORIZER = 'org.apache.ranger.authorization.hadoop.RangerHdfsAuthorizer';

/** The settings that switch access policies on. The core knows them, so that a build without Ranger refuses them. */
export const accessPolicyOptions = {
  rangerAuthorizer: defineOptionalOption({
    key: 'dfs.namenode.inode.attributes.provider.class',
    type: {
      expects: `${AUTHORIZER}, because rfs runs no Java plugins, such as Sentry's, and implements only the rules of this one`,
      parse: (name) => (name === AUTHORIZER ? name : undefined),
    },
    help: `With ${AUTHORIZER}, the policies of Ranger Admin apply.`,
  }),
  policyFile: defineOptionalOption({
    key: 'rfs.ranger.policy.file',
    type: stringSetting(),
    help: "A file with policies in Ranger's JSON, for a site without Ranger Admin. Every namenode needs it.",
  }),
};

const cdhAuthorizer = defineOptionalOption({
  key: 'dfs.namenode.authorization.provider.class',
  type: stringSetting(),
  help: 'The authorization plugin of CDH 5. Apache Hadoop has no such setting.',
});

/** Without the plugin, the stored permissions that it hides would apply. */
export const cdhAuthorizerRule: ConfigRule = {
  options: [cdhAuthorizer],
  check: (config) =>
    /^$|\.DefaultAuthorizationProvider$/.test(config.raw(cdhAuthorizer.key) ?? '')
      ? undefined
      : "rfs runs no Java plugins, such as Sentry's; replace its grants with ACLs or Ranger policies, and remove this setting",
};
