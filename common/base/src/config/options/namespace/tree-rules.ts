import { option } from '../../option.js';
import { boolean, choice, list } from '../../types.js';

/** What the namenode allows or forbids in the file tree, besides permissions. */
export const treeRuleOptions = {
  protectedDirectories: option({
    key: 'fs.protected.directories',
    type: list(),
    default: '',
    help: 'Directories that cannot be deleted or renamed unless they are empty. Their ancestors are protected too.',
    reconfigurable: true,
  }),
  protectedSubdirectories: option({
    key: 'dfs.protected.subdirectories.enable',
    type: boolean(),
    default: 'false',
    help: 'Whether the directories below protected directories are protected too.',
  }),
  ownersSetQuota: option({
    key: 'dfs.permissions.allow.owner.set.quota',
    type: boolean(),
    default: 'false',
    help: 'Whether the owner of a directory can set quotas on its subdirectories.',
  }),
  typeQuotas: option({
    key: 'dfs.quota.by.storage.type.enabled',
    type: boolean(),
    default: 'true',
    help: 'Whether quotas by storage type are enabled.',
  }),
  storagePolicies: option({
    key: 'dfs.storage.policy.enabled',
    type: boolean(),
    default: 'true',
    help: 'Whether storage policies can be set and removed.',
  }),
  defaultStoragePolicy: option({
    key: 'dfs.storage.default.policy',
    type: choice('PROVIDED', 'COLD', 'WARM', 'HOT', 'ONE_SSD', 'ALL_SSD', 'ALL_NVDIMM', 'LAZY_PERSIST'),
    default: 'HOT',
    help: 'Storage policy of files that have no policy of their own or from an ancestor directory.',
  }),
  defaultEcPolicy: option({
    key: 'dfs.namenode.ec.system.default.policy',
    type: choice('RS-3-2-1024k', 'RS-6-3-1024k', 'RS-10-4-1024k', 'XOR-2-1-1024k'),
    default: 'RS-6-3-1024k',
    help: 'Erasure coding policy that is enabled by default, and that `rfs ec -setPolicy` uses if no policy is specified.',
  }),
  userEcPolicies: option({
    key: 'dfs.namenode.ec.userdefined.policy.allowed',
    type: boolean(),
    default: 'true',
    help: 'Whether superusers may add erasure coding policies.',
  }),
  storagePoliciesBySuperusers: option({
    key: 'dfs.storage.policy.permissions.superuser-only',
    type: boolean(),
    default: 'false',
    help: 'Whether only superusers may set and remove storage policies.',
  }),
};
