import { optional } from '../../option.js';
import { text } from '../../types.js';

const AUTHORIZER = 'org.apache.ranger.authorization.hadoop.RangerHdfsAuthorizer';

/** The settings that switch access policies on. The core knows them, so that a build without Ranger refuses them. */
export const policyOptions = {
  rangerAuthorizer: optional({
    key: 'dfs.namenode.inode.attributes.provider.class',
    type: {
      expects: `${AUTHORIZER}, because rfs runs no Java plugins and implements only the rules of this one`,
      parse: (name) => (name === AUTHORIZER ? name : undefined),
    },
    help: `With ${AUTHORIZER}, the policies of Ranger Admin apply.`,
  }),
  policyFile: optional({
    key: 'rfs.ranger.policy.file',
    type: text(),
    help: "A file with policies in Ranger's JSON, for a site without Ranger Admin. Every namenode needs it.",
  }),
};
