import { isFailure } from '@rfs/base/failure';
import {
  type AclEntry,
  AclScope,
  AclType,
  aclEntriesInScope,
  aclFromModeAndEntries,
  formatAclEntry,
  isMinimalAcl,
  parseAclSpec,
} from '@rfs/protocol/attributes';
import { aclAndXAttrApiOf } from '../framework/attributes.js';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { UsageError } from '../framework/errors.js';
import { takeFsOptions } from '../framework/options.js';
import type { PathItem } from '../model/path-item.js';

export const getfaclCommandInfo: FsCommandInfo = {
  name: 'getfacl',
  usage: '[-R] <path>',
  help:
    'Shows the access control list (ACL) of files and directories. If the mask restricts an entry,\n' +
    'its effective permissions are shown after #effective.\n' +
    '  -R  Lists recursively.',
};

export class GetFaclCommand extends FsShellCommand {
  protected override isBulk = true;

  protected override takeOptions(args: string[]): void {
    this.recursive = takeFsOptions(args, { min: 0, flags: ['R'] }).has('R');
    checkOnePath(args);
  }

  protected override async process(item: PathItem): Promise<void> {
    const { owner, group, mode, hasAcl } = item.existing();
    this.print(`# file: ${item}`);
    this.print(`# owner: ${owner}`);
    this.print(`# group: ${group}`);
    if ((mode & 0o1000) !== 0) this.print(`# flags: --${(mode & 1) === 0 ? 'T' : 't'}`);
    const all = aclFromModeAndEntries(mode, hasAcl ? await aclAndXAttrApiOf(item).aclEntries(item.path) : []);
    for (const scope of [AclScope.ACCESS, AclScope.DEFAULT]) {
      const entries = aclEntriesInScope(all, scope);
      for (const entry of entries) this.print(formatAclEntry(entry) + effective(entry, entries));
    }
    this.print('');
  }
}

/** The remaining permissions of an entry, if the mask of its scope removes some. */
function effective(entry: AclEntry, entries: readonly AclEntry[]): string {
  const bounded = entry.type === AclType.GROUP || entry.name !== '';
  if (!bounded || isMinimalAcl(entries)) return '';
  const mask = entries.find(({ type }) => type === AclType.MASK)?.access ?? entry.access;
  const access = entry.access & mask;
  if (access === entry.access) return '';
  return `\t#effective:${formatAclEntry({ ...entry, access }).slice(-3)}`;
}

export const setfaclCommandInfo: FsCommandInfo = {
  name: 'setfacl',
  usage: '[-R] [{-b|-k} {-m|-x <acl_spec>} <path>]|[--set <acl_spec> <path>]',
  help:
    'Changes an access control list. <acl_spec> is a comma-separated list: user:ann:r-x, group::r--, mask::rwx,\n' +
    'other::---. Entries that start with default: are inherited by new files in a directory.\n' +
    '  -b  Removes all entries except those of the owner, the group and others.\n' +
    '  -k  Removes the default entries.\n' +
    '  -m  Adds entries, or changes existing ones.\n' +
    '  -x  Removes entries; they are given without permissions.\n' +
    '  --set  Replaces the whole list.\n' +
    '  -R  Applies the change recursively.',
};

const CHANGES = ['b', 'k', 'm', 'x', '-set'] as const;
type Change = (typeof CHANGES)[number];

export class SetFaclCommand extends FsShellCommand {
  protected override isBulk = true;
  private change: Change = 'b';
  private entries: AclEntry[] = [];

  protected override takeOptions(args: string[]): void {
    const options = takeFsOptions(args, { min: 0, flags: [...CHANGES, 'R'] });
    this.recursive = options.has('R');
    const changes = CHANGES.filter((change) => options.has(change));
    if (changes.length > 1) throw new UsageError('Specified flags contains both remove and modify flags');
    const change = changes[0];
    if (change === 'm' || change === 'x' || change === '-set') this.entries = takeEntries(args, change !== 'x');
    checkOnePath(args);
    if (change === undefined) throw new UsageError('Expected one of -b, -k, -m, -x or --set options');
    this.change = change;
  }

  protected override async process(item: PathItem): Promise<void> {
    const attributes = aclAndXAttrApiOf(item);
    if (this.change === 'b') return attributes.removeAcl(item.path);
    if (this.change === 'k') return attributes.removeDefaultAcl(item.path);
    // Files cannot have default ACL entries, so they get only the access entries.
    const onlyAccess = this.recursive && item.existing().kind !== 'directory';
    const entries = onlyAccess ? aclEntriesInScope(this.entries, AclScope.ACCESS) : this.entries;
    if (entries.length === 0) return;
    if (this.change === 'm') await attributes.modifyAcl(item.path, entries);
    else if (this.change === 'x') await attributes.removeAclEntries(item.path, entries);
    else await attributes.setAcl(item.path, entries);
  }
}

function takeEntries(args: string[], withAccess: boolean): AclEntry[] {
  const [spec] = args;
  if (spec === undefined) throw new UsageError('Missing arguments: <acl_spec> <path>');
  if (args.length < 2) throw new UsageError('Missing either <acl_spec> or <path>');
  args.shift();
  const entries = parseAclSpec(spec, withAccess);
  if (isFailure(entries)) throw new UsageError(entries.message);
  if (entries.length === 0) throw new UsageError('Missing <acl_spec> entry');
  return entries;
}

function checkOnePath(args: readonly string[]): void {
  if (args.length === 0) throw new UsageError('<path> is missing');
  if (args.length > 1) throw new UsageError('Too many arguments');
}
