import { formatBytes } from '../shared/index.js';
import { decodeFileStart } from './file-text.js';
import { withLineFeeds } from './line-ends.js';
import type { TextPreviewProps } from './props.js';

/** The beginning of compressed text. It has no pages, because it can only be read from its start. */
export function CompressedPreview({ start, encoding }: TextPreviewProps) {
  return (
    <>
      <p class="preview-note">
        {start.isWhole ? 'Decompressed' : `The first ${formatBytes(start.bytes.length)}, decompressed`}
      </p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keyboard */}
      <pre class="text" tabIndex={0}>
        {withLineFeeds(decodeFileStart(start, encoding))}
      </pre>
    </>
  );
}
