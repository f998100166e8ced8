import { isFailure } from '@rfs/base/failure';
import {
  decodeXAttrValue,
  encodeXAttrValue,
  formatXAttrName,
  parseXAttrName,
  type XAttrEncoding,
} from '@rfs/protocol/attributes';
import type { XAttrProto } from '@rfs/protocol/messages';
import { aclAndXAttrApiOf } from '../framework/attributes.js';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { ShellError, UsageError } from '../framework/errors.js';
import type { PathItem } from '../model/path-item.js';

export const getfattrCommandInfo: FsCommandInfo = {
  name: 'getfattr',
  usage: '[-R] {-n name | -d} [-e en] <path>',
  help:
    'Shows extended attributes.\n' +
    '  -n  Shows the attribute with this name.\n' +
    '  -d  Shows all attributes that you may see.\n' +
    '  -e  The encoding of values: text (in quotes), hex (after 0x) or base64 (after 0s).\n' +
    '  -R  Lists recursively.',
};

const ENCODINGS: readonly string[] = ['TEXT', 'HEX', 'BASE64'] satisfies XAttrEncoding[];

export class GetFattrCommand extends FsShellCommand {
  protected override isBulk = true;
  private wanted: string | undefined;
  private encoding: XAttrEncoding = 'TEXT';

  protected override takeOptions(args: string[]): void {
    this.wanted = takeValue(args, '-n');
    const encoding = takeValue(args, '-e');
    if (encoding !== undefined && !ENCODINGS.includes(encoding.toUpperCase())) {
      throw new UsageError(`Invalid/unsupported encoding option specified: ${encoding}`);
    }
    this.encoding = (encoding?.toUpperCase() ?? 'TEXT') as XAttrEncoding;
    this.recursive = takeFlag(args, '-R');
    if (takeFlag(args, '-d')) this.wanted = undefined;
    else if (this.wanted === undefined) throw new UsageError("Must specify '-n name' or '-d' option.");
    checkOnePath(args);
  }

  protected override async process(item: PathItem): Promise<void> {
    this.print(`# file: ${item}`);
    const wanted = this.wanted === undefined ? [] : [xattrNamed(this.wanted)];
    for (const xattr of await aclAndXAttrApiOf(item).xattrs(item.path, wanted)) {
      const value = xattr.value === undefined ? '' : `=${encodeXAttrValue(xattr.value, this.encoding)}`;
      this.print((this.wanted ?? formatXAttrName(xattr)) + value);
    }
  }
}

export const setfattrCommandInfo: FsCommandInfo = {
  name: 'setfattr',
  usage: '{-n name [-v value] | -x name} <path>',
  help:
    'Sets or removes an extended attribute, such as user.colour.\n' +
    '  -n  The attribute name.\n' +
    '  -v  The attribute value: text with or without quotes, hexadecimal after 0x, or base64 after 0s.\n' +
    '  -x  The name of the attribute to remove.',
};

export class SetFattrCommand extends FsShellCommand {
  private set: string | undefined;
  private removed: string | undefined;
  private value: Uint8Array | undefined;

  protected override takeOptions(args: string[]): void {
    this.set = takeValue(args, '-n');
    const value = takeValue(args, '-v');
    const decoded = value === undefined ? undefined : decodeXAttrValue(value);
    if (isFailure(decoded)) throw new ShellError(decoded.message);
    this.value = decoded;
    this.removed = takeValue(args, '-x');
    if (this.set !== undefined && this.removed !== undefined) {
      throw new UsageError("Can not specify both '-n name' and '-x name' option.");
    }
    if (this.set === undefined && this.removed === undefined) {
      throw new UsageError("Must specify '-n name' or '-x name' option.");
    }
    checkOnePath(args);
  }

  protected override async process(item: PathItem): Promise<void> {
    const attributes = aclAndXAttrApiOf(item);
    if (this.set !== undefined) await attributes.setXAttr(item.path, xattrNamed(this.set, this.value));
    else await attributes.removeXAttr(item.path, xattrNamed(this.removed as string));
  }
}

function xattrNamed(name: string, value?: Uint8Array): XAttrProto {
  const xattr = parseXAttrName(name, value);
  if (isFailure(xattr)) throw new UsageError(xattr.message);
  return xattr;
}

/**
 * Removes an option and its value from any place before `--`, and returns the value
 * (StringUtils.popOptionWithArgument).
 */
function takeValue(args: string[], option: string): string | undefined {
  const at = placeOf(args, option);
  if (at < 0) return undefined;
  const [, value] = args.splice(at, 2);
  if (value === undefined) throw new UsageError(`option ${option} requires 1 argument.`);
  return value;
}

function takeFlag(args: string[], option: string): boolean {
  const at = placeOf(args, option);
  if (at >= 0) args.splice(at, 1);
  return at >= 0;
}

function placeOf(args: readonly string[], option: string): number {
  const end = args.indexOf('--');
  const at = args.indexOf(option);
  return end >= 0 && end < at ? -1 : at;
}

function checkOnePath(args: readonly string[]): void {
  if (args.length === 0) throw new UsageError('<path> is missing.');
  if (args.length > 1) throw new UsageError('Too many arguments.');
}
