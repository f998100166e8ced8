import type { FindingCollector } from './findings.js';

/** The progress of one phase of the import. */
export interface ImportProgress {
  readonly phase: 'inodes' | 'snapshots' | 'edits';
  readonly done: number;
  /** Unknown for edits. */
  readonly total?: number;
}

/** The parts of Apache's configuration that the import needs, and its progress callback. */
export interface ImportSettings {
  /** dfs.namenode.snapshot.capture.openfiles */
  readonly capturesOpenFiles: boolean;
  /** The user of a Kerberos principal (hadoop.security.auth_to_local); empty if it has none. */
  readonly shortName: (principal: string) => string;
  readonly report: (progress: ImportProgress) => void;
  /** In a dry run, the import continues after what it would refuse, and adds the findings of the edits here. */
  readonly dryRun?: FindingCollector | undefined;
}
