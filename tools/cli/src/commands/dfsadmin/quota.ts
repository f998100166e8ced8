import { longOfNumber, MAX_LONG } from '@rfs/base/bytes';
import { StorageTypeProto, storageTypeName } from '@rfs/protocol/messages';
import { UsageError } from '../../options/index.js';
import type { Terminal } from '../../terminal/index.js';
import { isExpectedShellError } from '../fs/framework/errors.js';
import { takeFsOptions } from '../fs/framework/options.js';
import { globPathItems } from '../fs/model/path-item.js';
import type { DfsAdminClient } from './connection.js';
import { type DfsAdminSubcommand, EXIT_REFUSED } from './subcommand.js';
import { NumberFormatError, parseBinaryPrefixedNumber, popOptionValue } from './text/args.js';

/** HdfsConstants.QUOTA_DONT_SET. */
const UNCHANGED = MAX_LONG;
/** HdfsConstants.QUOTA_RESET. */
const NONE = -1;
/** The names in Java's enum. There are no quotas for memory. */
const TYPES_WITH_QUOTA = ['SSD', 'DISK', 'ARCHIVE', 'PROVIDED', 'NVDIMM'] as const;
const MANY = Number.POSITIVE_INFINITY;

interface Quota {
  readonly names: number;
  readonly space: number;
  readonly storageType?: StorageTypeProto | undefined;
}

export const setQuotaSubcommand: DfsAdminSubcommand = {
  usage: '-setQuota <quota> <dirname>...<dirname>',
  help: 'Sets the name quota of each directory: the maximum number of files and directories in its tree, including itself.',
  arity: [0, MANY],
  run(given, admin, terminal) {
    const args = [...given];
    takeFsOptions(args, { min: 2 });
    const names = parseBinaryPrefixedNumber(args.shift()!);
    return forEachPath('setQuota', args, { names, space: UNCHANGED }, admin, terminal);
  },
};

export const clrQuotaSubcommand: DfsAdminSubcommand = {
  usage: '-clrQuota <dirname>...<dirname>',
  help: 'Clears the name quota of each directory.',
  arity: [0, MANY],
  run(given, admin, terminal) {
    const args = [...given];
    takeFsOptions(args, { min: 1 });
    return forEachPath('clrQuota', args, { names: NONE, space: UNCHANGED }, admin, terminal);
  },
};

export const setSpaceQuotaSubcommand: DfsAdminSubcommand = {
  usage: '-setSpaceQuota <quota> [-storageType <storagetype>] <dirname>...<dirname>',
  help: 'Sets the space quota of each directory: the maximum size of all replicas in its tree. 50t means 50 TB.',
  arity: [0, MANY],
  run(given, admin, terminal) {
    const args = [...given];
    takeFsOptions(args, { min: 2 });
    const space = spaceOf(args.shift()!.trim());
    const type = popOptionValue(args, '-storageType');
    const storageType = type === undefined ? undefined : typeNamed(type);
    if (type !== undefined && storageType === undefined) {
      const list = TYPES_WITH_QUOTA.join(', ');
      throw new UsageError(`Storage type ${type} is not available. Available storage types are [${list}]`);
    }
    return forEachPath('setSpaceQuota', args, { names: UNCHANGED, space, storageType }, admin, terminal);
  },
};

export const clrSpaceQuotaSubcommand: DfsAdminSubcommand = {
  usage: '-clrSpaceQuota [-storageType <storagetype>] <dirname>...<dirname>',
  help: 'Clears the space quota of each directory.',
  arity: [0, MANY],
  run(given, admin, terminal) {
    const args = [...given];
    const type = takeFsOptions(args, { min: 1, valued: ['storageType'] }).value('storageType');
    const storageType = type === undefined ? undefined : typeNamed(type);
    if (type !== undefined && storageType === undefined) {
      throw new UsageError(`No enum constant org.apache.hadoop.fs.StorageType.${type.toUpperCase()}`);
    }
    return forEachPath('clrSpaceQuota', args, { names: UNCHANGED, space: NONE, storageType }, admin, terminal);
  },
};

/** If a path is refused, this is reported, and the others are still processed (Hadoop's `Command.runAll`). */
async function forEachPath(
  name: string,
  paths: readonly string[],
  quota: Quota,
  admin: DfsAdminClient,
  terminal: Terminal,
): Promise<number> {
  checkQuota(quota);
  let code = 0;
  for (const path of paths) {
    try {
      await setOn(path, quota, admin);
    } catch (error) {
      if (!isExpectedShellError(error)) throw error;
      terminal.err(`${name}: ${error.message.split('\n')[0]}\n`);
      code = EXIT_REFUSED;
    }
  }
  return code;
}

async function setOn(pattern: string, { names, space, storageType }: Quota, admin: DfsAdminClient): Promise<void> {
  for (const { path, files } of await globPathItems(admin.systems, pattern)) {
    if (files.scheme !== 'hdfs') throw new UsageError(`FileSystem ${files.scheme}:/// is not an HDFS file system`);
    await admin
      .namenodesOf(files.authority)
      .call('setQuota', { path, namespaceQuota: names, storagespaceQuota: space, storageType });
  }
}

/** Quotas that HDFS's client itself refuses (`DFSClient.setQuota`, `setQuotaByStorageType`). */
function checkQuota({ names, space, storageType }: Quota): void {
  if (storageType !== undefined) {
    const type = storageTypeName(storageType);
    if (space <= 0 && space !== NONE) throw new UsageError(`Invalid values for quota :${space}`);
    if (!isWithQuota(type)) throw new UsageError(`Don't support Quota for storage type : ${type}`);
  } else if ((names <= 0 && names !== NONE) || (space < 0 && space !== NONE)) {
    throw new UsageError(`Invalid values for quota : ${longOfNumber(names)} and ${longOfNumber(space)}`);
  }
}

function spaceOf(text: string): number {
  try {
    return parseBinaryPrefixedNumber(text);
  } catch (error) {
    if (error instanceof NumberFormatError) throw new UsageError(`"${text}" is not a valid value for a quota.`);
    throw error;
  }
}

function typeNamed(text: string): StorageTypeProto | undefined {
  const name = text.toUpperCase();
  return Object.hasOwn(StorageTypeProto, name) ? StorageTypeProto[name as keyof typeof StorageTypeProto] : undefined;
}

function isWithQuota(type: string): boolean {
  return TYPES_WITH_QUOTA.some((name) => name === type);
}
