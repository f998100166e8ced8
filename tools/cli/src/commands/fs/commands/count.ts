import { longOfNumber } from '@rfs/base/bytes';
import type { ContentSummary, QuotaUsage, StorageKind } from '@rfs/client/dfs';
import { formatSize } from '../../../text/index.js';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { UsageError } from '../framework/errors.js';
import { JsonArrayWriter } from '../framework/json.js';
import { type ParsedFsOptions, takeFsOptions } from '../framework/options.js';
import type { PathItem } from '../model/path-item.js';

export const countCommandInfo: FsCommandInfo = {
  name: 'count',
  usage: '[-q] [-h] [-v] [-t [<storage type>]] [-u] [-x] [-e] [-s] <path> ...',
  help:
    'Counts directories, files and bytes: DIR_COUNT FILE_COUNT CONTENT_SIZE PATHNAME.\n' +
    '  -q  Also shows quotas, before the counts: QUOTA REM_QUOTA SPACE_QUOTA REM_SPACE_QUOTA.\n' +
    '  -u  Shows only quotas.\n' +
    '  -t  With -q or -u: shows quotas by storage type (all types, or a comma-separated list).\n' +
    '  -h  Shows human-readable sizes.\n' +
    '  -v  Shows a header.\n' +
    '  -x  Excludes snapshots.\n' +
    '  -e  Shows the erasure coding policy.\n' +
    '  -s  Shows the counts of snapshots.\n' +
    '  --json  Prints a JSON array.',
};

const QUOTA_WIDTHS = [12, 15, 15, 15];
const SUMMARY_WIDTHS = [12, 12, 18];
const SNAPSHOT_WIDTHS = [18, 24, 24, 28];
const TYPE_WIDTHS = [14, 18];
const QUOTA_HEADERS = ['QUOTA', 'REM_QUOTA', 'SPACE_QUOTA', 'REM_SPACE_QUOTA'];
const SUMMARY_HEADERS = ['DIR_COUNT', 'FILE_COUNT', 'CONTENT_SIZE'];
const SNAPSHOT_HEADERS = ['SNAPSHOT_LENGTH', 'SNAPSHOT_FILE_COUNT', 'SNAPSHOT_DIR_COUNT', 'SNAPSHOT_SPACE_CONSUMED'];

/** What is shown where there is no quota. */
const NO_QUOTA = ['none', 'inf'];
/** The storage types that can have a quota, in HDFS's order. */
const QUOTA_TYPES: readonly StorageKind[] = ['SSD', 'DISK', 'ARCHIVE', 'PROVIDED', 'NVDIMM'];
const ALL_TYPES: readonly StorageKind[] = ['RAM_DISK', ...QUOTA_TYPES];

export class CountCommand extends FsShellCommand {
  protected override isBulk = true;
  private options!: ParsedFsOptions;
  private types: readonly StorageKind[] | undefined;
  private withoutSnapshots = false;
  private json: JsonArrayWriter | undefined;

  protected override takeOptions(args: string[]): void {
    const flags = ['q', 'h', 'v', 'u', 'x', 'e', 's'];
    this.options = takeFsOptions(args, { min: 1, flags, valued: ['t'] });
    this.withoutSnapshots = this.options.has('x');
    if (this.options.has('q') || this.options.has('u')) {
      const text = this.options.value('t');
      if (text !== undefined) this.types = parseTypes(text);
      if (this.withoutSnapshots) {
        this.shell.out.line('q or u option is given, the -x option is ignored.');
        this.withoutSnapshots = false;
      }
    }
    if (this.shell.json) this.json = new JsonArrayWriter(this.shell.out);
    else if (this.options.has('v')) this.shell.out.line(this.header());
  }

  protected override async process(item: PathItem): Promise<void> {
    const { files, path } = item;
    if (this.json !== undefined) {
      const value = { path: item.toString(), ...summaryJson(await files.contentSummary(path)) };
      this.inOrder(() => this.json?.add(value));
      return;
    }
    let summary: ContentSummary | undefined;
    let text = '';
    if (this.types !== undefined || this.options.has('u')) {
      const usage = await files.quotaUsage(path);
      text += this.types === undefined ? this.quotas(usage) : this.typeQuotas(usage, this.types);
    } else {
      summary = await files.contentSummary(path);
      text += (this.options.has('q') ? this.quotas(summary) : '') + this.counts(summary);
    }
    if (this.options.has('e') || this.options.has('s')) summary ??= await files.contentSummary(path);
    if (summary !== undefined && this.options.has('e'))
      text += columns([20], [policyText(summary.erasureCodingPolicy)]);
    if (summary !== undefined && this.options.has('s')) text += this.snapshots(summary);
    this.print(text + item);
  }

  protected override finish(): void {
    this.json?.end();
  }

  private header(): string {
    const withTypes = this.types?.map((type) => columns(TYPE_WIDTHS, [`${type}_QUOTA`, `REM_${type}_QUOTA`])).join('');
    const quotas = columns(QUOTA_WIDTHS, QUOTA_HEADERS);
    const summary = columns(SUMMARY_WIDTHS, SUMMARY_HEADERS);
    let text = withTypes ?? (this.options.has('u') ? quotas : (this.options.has('q') ? quotas : '') + summary);
    if (this.options.has('e')) text += columns([20], ['ERASURECODING_POLICY']);
    if (this.options.has('s')) text += columns(SNAPSHOT_WIDTHS, SNAPSHOT_HEADERS);
    return `${text}PATHNAME`;
  }

  private size(count: number): string {
    return formatSize(count, this.options.has('h'));
  }

  /** A quota, and what is left of it. Above 2^53, only Java's longs are exact. */
  private quota(limit: number, used: number): readonly string[] {
    if (this.options.has('h')) return [this.size(limit), this.size(limit - used)];
    const exact = longOfNumber(limit);
    return [String(exact), String(exact - BigInt(used))];
  }

  private counts(summary: ContentSummary): string {
    const minus = (all: number, snapshots: number): string => this.size(this.withoutSnapshots ? all - snapshots : all);
    return columns(SUMMARY_WIDTHS, [
      minus(summary.directoryCount, summary.snapshotDirectoryCount),
      minus(summary.fileCount, summary.snapshotFileCount),
      minus(summary.lengthBytes, summary.snapshotLengthBytes),
    ]);
  }

  private quotas(usage: QuotaUsage): string {
    const { quota, spaceQuotaBytes } = usage;
    const names = quota > 0 ? this.quota(quota, usage.fileAndDirectoryCount) : NO_QUOTA;
    const space = spaceQuotaBytes >= 0 ? this.quota(spaceQuotaBytes, usage.spaceConsumedBytes) : NO_QUOTA;
    return columns(QUOTA_WIDTHS, [...names, ...space]);
  }

  private typeQuotas(usage: QuotaUsage, types: readonly StorageKind[]): string {
    return types
      .map((type) => {
        const { quotaBytes, consumedBytes } = usage.types.get(type) ?? { quotaBytes: -1, consumedBytes: 0 };
        return columns(TYPE_WIDTHS, quotaBytes >= 0 ? this.quota(quotaBytes, consumedBytes) : NO_QUOTA);
      })
      .join('');
  }

  private snapshots(summary: ContentSummary): string {
    const figures = [
      summary.snapshotLengthBytes,
      summary.snapshotFileCount,
      summary.snapshotDirectoryCount,
      summary.snapshotSpaceConsumedBytes,
    ];
    return columns(
      SNAPSHOT_WIDTHS,
      figures.map((figure) => this.size(figure)),
    );
  }
}

/** Aligns the cells to the right in columns of these widths, with a space after each one. */
function columns(widths: readonly number[], cells: readonly string[]): string {
  return cells.map((cell, at) => `${cell.padStart(widths[at]!)} `).join('');
}

function policyText(policy: string): string {
  return policy === 'Replicated' ? policy : `EC:${policy}`;
}

function parseTypes(text: string): readonly StorageKind[] {
  if (text === '' || text.toLowerCase() === 'all') return QUOTA_TYPES;
  return text.split(',').map((part) => {
    const type = ALL_TYPES.find((known) => known === part.toUpperCase());
    if (type === undefined) {
      throw new UsageError(`No enum constant org.apache.hadoop.fs.StorageType.${part.toUpperCase()}`);
    }
    return type;
  });
}

function summaryJson(summary: ContentSummary): object {
  return {
    directoryCount: summary.directoryCount,
    fileCount: summary.fileCount,
    length: summary.lengthBytes,
    spaceConsumed: summary.spaceConsumedBytes,
    quota: summary.quota,
    spaceQuota: summary.spaceQuotaBytes,
    erasureCodingPolicy: summary.erasureCodingPolicy,
  };
}
