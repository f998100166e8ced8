import type { FileStatus } from '../api/index.js';
import type { FileStart } from './file-text.js';

export interface PreviewProps {
  readonly path: string;
  readonly status: FileStatus;
}

export interface TextPreviewProps extends PreviewProps {
  readonly start: FileStart;
  /** A label for `TextDecoder`. */
  readonly encoding: string;
}
