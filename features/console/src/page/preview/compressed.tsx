import { formatCount, useRequest } from '../shared/index.js';
import { readFileTextPrefix } from './file-text.js';
import { HexDumpPreview } from './hex-dump.jsx';
import type { PreviewProps } from './props.js';

const SHOWN_CHARACTERS = 250_000;

/** The beginning of compressed text. It has no pages, because it can only be read from its start. */
export function CompressedPreview(props: PreviewProps) {
  const { value, failure } = useRequest(() => readFileTextPrefix(props.path, SHOWN_CHARACTERS), [props.path]);
  if (failure !== undefined) return <p class="failure">{failure}</p>;
  if (value === undefined) return <p class="empty">Loading…</p>;
  if (value.text.includes('\0')) return <HexDumpPreview {...props} />;
  return (
    <>
      <p class="preview-note">
        {value.isWhole ? 'Decompressed' : `The first ${formatCount(SHOWN_CHARACTERS)} characters, decompressed`}
      </p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keyboard */}
      <pre class="text" tabIndex={0}>
        {value.text}
      </pre>
    </>
  );
}
