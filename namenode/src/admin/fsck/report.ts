import { javaDate } from '@rfs/base/java-text';
import type { Identity } from '@rfs/protocol/service';
import { formatUgi } from '../../clients/index.js';
import type { StoragePolicy } from '../../namespace/index.js';
import type { CorruptFiles } from '../corrupt-files.js';
import type { FsckDeps } from './deps.js';
import type { FsckOptions } from './options.js';
import { type PolicyCounts, policyText } from './policy-summary.js';
import { erasureCodedText, type ReportFactors, replicatedText, statusOf, type Tally } from './tally.js';

/** The settings that a check uses. */
export interface FsckSettings extends ReportFactors {
  readonly staleIntervalMs: number;
  /** The policy of files without a storage policy. */
  readonly defaultStoragePolicy: StoragePolicy;
}

/** The totals that the namespace traversal has collected. */
export interface Findings {
  readonly replicated: Tally;
  readonly striped: Tally;
  readonly directories: number;
  readonly symlinks: number;
  readonly policies: PolicyCounts;
  /** A file could not be moved or deleted. */
  readonly hasFailed: boolean;
}

/** The final result of a check. It is JSON-serializable. */
export type Ending =
  | { readonly kind: 'walked'; readonly findings: Findings }
  | { readonly kind: 'missing' }
  | { readonly kind: 'failed'; readonly message: string }
  | { readonly kind: 'corrupt'; readonly page: CorruptFiles }
  /** For each block of the request its description; null if it does not exist. */
  | { readonly kind: 'blocks'; readonly texts: readonly (string | null)[] };

/** The output format of a check. */
export interface Report {
  opening(): string;
  /** `text` has the lines about single files. */
  progress(text: string): string;
  ending(ending: Ending): string;
}

/**
 * The format of a nameservice's partial result, for the namenode that merges the results: one JSON line for each text,
 * and one for the ending.
 */
export const PART_REPORT: Report = {
  opening: () => '',
  progress: (text) => (text === '' ? '' : `${JSON.stringify(text)}\n`),
  ending: (ending) => `${JSON.stringify(ending)}\n`,
};

/** The texts of NamenodeFsck. */
export class TextReport implements Report {
  private readonly deps: FsckDeps;
  private readonly settings: FsckSettings;
  private readonly options: FsckOptions;
  private readonly started: string;
  private readonly startedMs: number;

  constructor(deps: FsckDeps, settings: FsckSettings, options: FsckOptions, identity: Identity) {
    this.deps = deps;
    this.settings = settings;
    this.options = options;
    this.started = `FSCK started by ${formatUgi(identity)} from /${identity.clientAddress}`;
    this.startedMs = deps.clock.monotonicMs();
  }

  opening(): string {
    const { showProgress, blockIds, path } = this.options;
    const note = showProgress
      ? 'The fsck switch -showprogress is deprecated and no longer has any effect. Progress is now shown by default.\n'
      : '';
    return blockIds === undefined ? `${note}${this.started} for path ${path} at ${this.date()}\n` : note;
  }

  progress(text: string): string {
    return text;
  }

  ending(ending: Ending): string {
    const { path, blockIds = [] } = this.options;
    switch (ending.kind) {
      case 'walked':
        return this.summary(ending.findings);
      case 'missing':
        return `\n\nPath '${path}' does not exist`;
      case 'failed':
        return `${this.endLine()}${ending.message}\n\n\nFsck on path '${path}' FAILED`;
      case 'corrupt':
        return this.corruptList(ending.page);
      case 'blocks': {
        const texts = blockIds.map((name, at) => ending.texts[at] ?? `\nBlock ${name} does not exist\n`);
        return `${this.started} at ${this.date()}\n${texts.join('')}`;
      }
    }
  }

  private corruptList({ files, cookie }: CorruptFiles): string {
    const filler = files.length > 0 ? String(files.length) : cookie === '0' ? 'no' : 'no more';
    const lines = [`Cookie:\t${cookie}`, ...files];
    return `${lines.join('\n')}\n\n\nThe filesystem under path '${this.options.path}' has ${filler} CORRUPT files\n\n`;
  }

  private summary({ replicated, striped, directories, symlinks, policies, hasFailed }: Findings): string {
    const { blocks } = this.deps;
    const { path, storagePolicies } = this.options;
    const status = statusOf([replicated, striped]);
    const lines = [
      `\nStatus: ${status}`,
      ` Number of data-nodes:\t${blocks.datanodeReport('LIVE').length}`,
      ` Number of racks:\t\t${blocks.topology.rackCount}`,
      ` Total dirs:\t\t\t${directories}`,
      ` Total symlinks:\t\t${symlinks}`,
      '\nReplicated Blocks:',
      `${replicatedText(replicated, this.settings)}\nErasure Coded Block Groups:`,
    ];
    const verdict = hasFailed
      ? this.ending({ kind: 'failed', message: 'fsck encountered internal errors!' })
      : `\n\nThe filesystem under path '${path}' is ${status}`;
    const totals = `${lines.join('\n')}\n${erasureCodedText(striped)}${storagePolicies ? policyText(policies) : ''}`;
    return totals + this.endLine() + verdict;
  }

  private endLine(): string {
    const tookMs = Math.trunc(this.deps.clock.monotonicMs() - this.startedMs);
    return `FSCK ended at ${this.date()} in ${tookMs} milliseconds\n`;
  }

  private date(): string {
    return javaDate(this.deps.clock.nowMs());
  }
}
