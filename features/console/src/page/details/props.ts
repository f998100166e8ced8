import type { FileStatus } from '../api/index.js';
import type { DeniedOperations } from '../shared/index.js';

/** The properties that every section receives. */
export interface DetailsSectionProps {
  readonly path: string;
  readonly status: FileStatus;
  readonly refusals: DeniedOperations;
  /** Called after the section has changed the file or directory. */
  readonly changed: () => void;
}
