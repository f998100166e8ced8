import type { FileStatus } from '../api/index.js';
import type { Refusals } from '../parts/index.js';

/** What every section is told. */
export interface SectionProps {
  readonly path: string;
  readonly status: FileStatus;
  readonly refusals: Refusals;
  /** Tells that something was changed. */
  readonly changed: () => void;
}
