import { readFileBytes } from '../api/index.js';
import { useRequest } from '../shared/index.js';
import { indentJson } from './indent-json.js';
import type { TextPreviewProps } from './props.js';
import { TextPreview } from './text.jsx';

/** The largest JSON file that is formatted. The browser cannot lay out more at once. */
const MAX_BYTES = 2 * 1024 * 1024;

/** JSON with every value on a line; what is too long or broken is shown as text. */
export function JsonPreview(props: TextPreviewProps) {
  const { path, status, encoding } = props;
  const found = useRequest(async () => {
    if (status.length > MAX_BYTES) return undefined;
    const text = new TextDecoder(encoding).decode(await (await readFileBytes(path)).arrayBuffer());
    try {
      return indentJson(text);
    } catch {
      return undefined;
    }
  }, [path, encoding]);
  if (found.failure !== undefined) return <p class="failure">{found.failure}</p>;
  if (found.value === undefined) return <TextPreview {...props} />;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keyboard
    <pre class="text" tabIndex={0}>
      {found.value}
    </pre>
  );
}
