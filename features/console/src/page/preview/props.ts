import type { FileStatus } from '../api/index.js';

export interface PreviewProps {
  readonly path: string;
  readonly status: FileStatus;
}
