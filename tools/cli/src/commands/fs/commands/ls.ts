import type { FileStatus } from '@rfs/client/dfs';
import { formatSize } from '../../../text/index.js';
import { formatSymbolicMode } from '../format/mode.js';
import { replaceNonPrintable } from '../format/text.js';
import { formatLocalDateTime } from '../format/time.js';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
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

interface Widths {
  replication: number;
  length: number;
  owner: number;
  group: number;
  policy: number;
}

/** `ls` and, with `alwaysRecursive`, the old `lsr`. */
export class LsCommand extends FsShellCommand {
  protected alwaysRecursive = false;
  private options!: ParsedFsOptions;
  private readonly widths: Widths = { replication: 3, length: 10, owner: 0, group: 0, policy: 0 };
  private readonly policies = new Map<PathItem, string>();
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
      await this.measure([item]);
      await this.processAll([item]);
    }
  }

  protected override get sorted(): boolean {
    return !this.recursive || ['t', 'S', 'r'].some((option) => this.options.has(option));
  }

  protected override get groupSize(): number {
    return 100;
  }

  protected override async processChildren(_parent: PathItem, children: PathItem[]): Promise<void> {
    if (!this.recursive && children.length > 0) {
      if (this.json === undefined && !this.options.has('C')) this.shell.out.line(`Found ${children.length} items`);
      children.sort((a, b) => this.compare(a, b));
    }
    await this.measure(children);
    await this.processAll(children);
  }

  protected override process(item: PathItem): void {
    const { out } = this.shell;
    const status = item.existing();
    if (this.json !== undefined) this.json.add(fileStatusJson(item.toString(), status));
    else if (this.options.has('C')) out.line(item.toString());
    else out.line(this.lineOf(item, status));
    this.policies.delete(item);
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

  /** Makes the columns wide enough for these items. They never become narrower. */
  private async measure(items: PathItem[]): Promise<void> {
    if (this.options.has('C') || this.json !== undefined) return;
    const { widths } = this;
    if (this.options.has('e')) widths.policy = 0;
    for (const item of items) {
      const status = item.existing();
      widths.replication = Math.max(widths.replication, String(status.replication).length);
      widths.length = Math.max(widths.length, String(status.lengthBytes).length);
      widths.owner = Math.max(widths.owner, status.owner.length);
      widths.group = Math.max(widths.group, status.group.length);
      if (!this.options.has('e')) continue;
      const policy = (await item.files.contentSummary(item.path)).erasureCodingPolicy;
      this.policies.set(item, policy);
      widths.policy = Math.max(widths.policy, policy.length);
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
