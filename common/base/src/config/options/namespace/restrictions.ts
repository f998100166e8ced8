import { defineOption } from '../../option.js';
import { booleanSetting, enumSetting, listSetting } from '../../option-types.js';

/** What the namenode allows or forbids in the file tree, besides permissions. */
export const namespaceRestrictionOptions = {
  protectedDirectories: defineOption({
    key: 'fs.protected.directories',
    type: listSetting(),
    default: '',
    help: 'Directories that cannot be deleted or renamed unless they are empty. Their ancestors are protected too.',
    reconfigurable: true,
  }),
  protectedSubdirectories: defineOption({
    key: 'dfs.protected.subdirectories.enable',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether the directories below protected directories are protected too.',
  }),
  ownersSetQuota: defineOption({
    key: 'dfs.permissions.allow.owner.set.quota',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether the owner of a directory can set quotas on its subdirectories.',
  }),
  typeQuotas: defineOption({
    key: 'dfs.quota.by.storage.type.enabled',
    type: booleanSetting(),
    default: 'true',
    help: 'Whether quotas by storage type are enabled.',
  }),
  storagePolicies: defineOption({
    key: 'dfs.storage.policy.enabled',
    type: booleanSetting(),
    default: 'true',
    help: 'Whether storage policies can be set and removed.',
  }),
  satisfierMode: defineOption({
    key: 'dfs.storage.policy.satisfier.mode',
    type: enumSetting('none', 'external'),
    default: 'external',
    help: "With none, which is HDFS's default, requests to satisfy a storage policy are refused. Otherwise the leader serves them.",
  }),
  defaultStoragePolicy: defineOption({
    key: 'dfs.storage.default.policy',
    type: enumSetting('PROVIDED', 'COLD', 'WARM', 'HOT', 'ONE_SSD', 'ALL_SSD', 'ALL_NVDIMM', 'LAZY_PERSIST'),
    default: 'HOT',
    help: 'Storage policy of files that have no policy of their own or from an ancestor directory.',
  }),
  defaultEcPolicy: defineOption({
    key: 'dfs.namenode.ec.system.default.policy',
    type: enumSetting('RS-3-2-1024k', 'RS-6-3-1024k', 'RS-10-4-1024k', 'XOR-2-1-1024k'),
    default: 'RS-6-3-1024k',
    help: 'Erasure coding policy that is enabled by default, and that `rfs ec -setPolicy` uses if no policy is specified.',
  }),
  userEcPolicies: defineOption({
    key: 'dfs.namenode.ec.userdefined.policy.allowed',
    type: booleanSetting(),
    default: 'true',
    help: 'Whether superusers may add erasure coding policies.',
  }),
  storagePoliciesBySuperusers: defineOption({
    key: 'dfs.storage.policy.permissions.superuser-only',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether only superusers may set and remove storage policies.',
  }),
};
