import type { FileStatus } from '../api/index.js';
import type { Refusals } from '../parts/index.js';

/** The properties that every section receives. */
export interface SectionProps {
  readonly path: string;
  readonly status: FileStatus;
  readonly refusals: Refusals;
  /** Called after the section has changed the file or directory. */
  readonly changed: () => void;
}
