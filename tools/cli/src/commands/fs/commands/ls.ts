import { forEachConcurrently } from '@rfs/base/collections';
import type { FileStatus } from '@rfs/client/dfs';
import { formatSize } from '../../../text/index.js';
import { formatSymbolicMode } from '../format/mode.js';
import { replaceNonPrintable } from '../format/text.js';
import { formatLocalDateTime } from '../format/time.js';
import { type FsCommandInfo, FsShellCommand, OVERLAPPING_ITEMS } from '../framework/command.js';
import { fileStatusJson, JsonArrayWriter } from '../framework/json.js';
import { type ParsedFsOptions, takeFsOptions } from '../framework/options.js';
import { compareByPath, type PathItem } from '../model/path-item.js';

export const lsCommandInfo: FsCommandInfo = {
  name: 'ls',
  usage: '[-C] [-d] [-h] [-q] [-R] [-t] [-S] [-r] [-u] [-e] [<path> ...]',
  help:
    'Lists files and the content of directories. The default path is /user/<you>.\n' +
    'Each line has the permissions, replication (- for directories), owner, group, bytes, date, time and path.\n' +
    '  -C  Shows only the paths.\n' +
    '  -d  Shows a directory itself instead of its content.\n' +
    '  -h  Shows human-readable sizes.\n' +
    '  -q  Shows ? for non-printable characters.\n' +
    '  -R  Lists recursively.\n' +
    '  -t  Sorts by time, newest first.\n' +
    '  -S  Sorts by size, largest first.\n' +
    '  -r  Reverses the order.\n' +
    '  -u  Uses the access time instead of the modification time.\n' +
    '  -e  Shows the erasure coding policy.\n' +
    '  --json  Prints a JSON array.',
};

/** A recursive listing aligns this many children at a time. */
const GROUP_SIZE = 100;

interface Widths {
  replication: number;
  length: number;
  owner: number;
  group: number;
  policy: number;
}

/** `ls` and, with `alwaysRecursive`, the old `lsr`. */
export class LsCommand extends FsShellCommand {
  protected override isBulk = true;
  protected alwaysRecursive = false;
  private options!: ParsedFsOptions;
  private readonly widths: Widths = { replication: 3, length: 10, owner: 0, group: 0, policy: 0 };
  private readonly policies = new Map<PathItem, string>();
  /** The items that are aligned together, by the first of them. */
  private readonly groups = new Map<PathItem, readonly PathItem[]>();
  private json: JsonArrayWriter | undefined;

  protected override takeOptions(args: string[]): void {
    this.options = takeFsOptions(args, { min: 0, flags: ['C', 'd', 'h', 'q', 'R', 'r', 't', 'S', 'u', 'e'] });
    this.recursive = (this.alwaysRecursive || this.options.has('R')) && !this.options.has('d');
    if (args.length === 0) args.push('.');
    if (this.shell.json) this.json = new JsonArrayWriter(this.shell.out);
  }

  protected override async processNamed(item: PathItem): Promise<void> {
    if (!this.options.has('d') && item.existing().kind === 'directory') {
      await this.descend(item);
    } else {
      await this.group([item]);
      await super.processNamed(item);
    }
  }

  protected override async *childrenOf(directory: PathItem): AsyncIterable<PathItem> {
    if (this.recursive && !['t', 'S', 'r'].some((option) => this.options.has(option))) {
      const pending: PathItem[] = [];
      for await (const child of directory.children()) {
        if (pending.push(child) === GROUP_SIZE) yield* await this.group(pending.splice(0));
      }
      return yield* await this.group(pending);
    }
    const children = await directory.sortedChildren();
    if (!this.recursive && children.length > 0) {
      if (this.json === undefined && !this.options.has('C')) this.print(`Found ${children.length} items`);
      children.sort((a, b) => this.compare(a, b));
    }
    yield* await this.group(children);
  }

  protected override process(item: PathItem): void {
    const { out } = this.shell;
    const status = item.existing();
    this.inOrder(() => {
      if (this.json !== undefined) return this.json.add(fileStatusJson(item.toString(), status));
      if (this.options.has('C')) return out.line(item.toString());
      const group = this.groups.get(item);
      if (group !== undefined) this.widen(group);
      out.line(this.lineOf(item, status));
      this.groups.delete(item);
      this.policies.delete(item);
    });
  }

  protected override finish(): void {
    this.json?.end();
  }

  private lineOf(item: PathItem, status: FileStatus): string {
    const { widths } = this;
    const shown = item.toString();
    const replication = status.kind === 'file' ? String(status.replication) : '-';
    return [
      `${status.kind === 'directory' ? 'd' : '-'}${formatSymbolicMode(status.mode)}${status.hasAcl ? '+' : ' '}`,
      `${replication.padStart(widths.replication)} `,
      column(status.owner, widths.owner),
      column(status.group, widths.group),
      this.options.has('e') ? column(this.policies.get(item) ?? '', widths.policy) : '',
      `${formatSize(status.lengthBytes, this.options.has('h')).padStart(widths.length)} `,
      `${formatLocalDateTime(this.timeOf(status))} `,
      this.options.has('q') ? replaceNonPrintable(shown) : shown,
    ].join('');
  }

  /** Prepares items for being aligned together, and returns them. */
  private async group(items: readonly PathItem[]): Promise<readonly PathItem[]> {
    const [first] = items;
    if (first === undefined || this.options.has('C') || this.json !== undefined) return items;
    this.groups.set(first, items);
    await forEachConcurrently(this.options.has('e') ? items : [], OVERLAPPING_ITEMS, async (item) => {
      this.policies.set(item, (await item.files.contentSummary(item.path)).erasureCodingPolicy);
    });
    return items;
  }

  /** Makes the columns wide enough for these items. Only that of the policy ever becomes narrower. */
  private widen(items: readonly PathItem[]): void {
    const { widths } = this;
    widths.policy = 0;
    for (const item of items) {
      const status = item.existing();
      widths.replication = Math.max(widths.replication, String(status.replication).length);
      widths.length = Math.max(widths.length, String(status.lengthBytes).length);
      widths.owner = Math.max(widths.owner, status.owner.length);
      widths.group = Math.max(widths.group, status.group.length);
      widths.policy = Math.max(widths.policy, this.policies.get(item)?.length ?? 0);
    }
  }

  private timeOf(status: FileStatus): number {
    return this.options.has('u') ? status.accessedMs : status.modifiedMs;
  }

  private compare(a: PathItem, b: PathItem): number {
    const direction = this.options.has('r') ? -1 : 1;
    if (this.options.has('t')) return (this.timeOf(b.existing()) - this.timeOf(a.existing())) * direction;
    if (this.options.has('S')) return (b.existing().lengthBytes - a.existing().lengthBytes) * direction;
    return compareByPath(a, b) * direction;
  }
}

export const lsrCommandInfo: FsCommandInfo = { name: 'lsr', usage: '', help: '', replacedBy: 'ls -R' };

export class LsrCommand extends LsCommand {
  protected override alwaysRecursive = true;
}

function column(text: string, width: number): string {
  return width > 0 ? `${text.padEnd(width)} ` : text;
}
