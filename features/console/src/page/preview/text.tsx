import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { errorMessageOf, readAppendedBytes, readFileBytes } from '../api/index.js';
import { formatBytes } from '../shared/index.js';
import { withLineFeeds } from './line-ends.js';
import type { TextPreviewProps } from './props.js';

const PAGE_BYTES = 256 * 1024;
const FOLLOW_MS = 1000;
/** The number of trailing characters kept while a file is tailed. */
const KEPT_CHARACTERS = 1024 * 1024;

/** Text, a page at a time, or its end as it grows. */
export function TextPreview({ path, status, encoding }: TextPreviewProps) {
  const [at, setAt] = useState(0);
  const [follow, setFollow] = useState(false);
  const page = useTextPage(path, encoding, at, follow);
  const box = useRef<HTMLPreElement>(null);
  const { text } = page;
  useLayoutEffect(() => {
    if (follow) box.current?.scrollTo(0, box.current.scrollHeight);
  }, [text, follow]);
  const lengthBytes = Math.max(status.length, page.endBytes);
  const lastBytes = Math.max(0, lengthBytes - PAGE_BYTES);
  const seek = (to: number) => {
    setFollow(false);
    setAt(Math.min(Math.max(0, to), lastBytes));
    box.current?.scrollTo(0, 0);
  };
  return (
    <>
      <div class="preview-bar">
        {lengthBytes > PAGE_BYTES && (
          <>
            <button type="button" disabled={at === 0} onClick={() => seek(0)}>
              Start
            </button>
            <button type="button" disabled={at === 0} onClick={() => seek(at - PAGE_BYTES)}>
              Previous
            </button>
            <button type="button" disabled={at >= lastBytes} onClick={() => seek(at + PAGE_BYTES)}>
              Next
            </button>
            <button type="button" disabled={at >= lastBytes} onClick={() => seek(lastBytes)}>
              End
            </button>
            <span class="muted">
              from {formatBytes(at)} of {formatBytes(lengthBytes)}
            </span>
          </>
        )}
        <button
          type="button"
          aria-pressed={follow}
          onClick={() => {
            setAt(lastBytes);
            setFollow(!follow);
          }}
        >
          Follow
        </button>
      </div>
      {page.failure !== undefined && <p class="failure">{page.failure}</p>}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keyboard */}
      <pre class="text" ref={box} tabIndex={0}>
        {withLineFeeds(text)}
      </pre>
    </>
  );
}

interface Page {
  readonly text: string;
  /** How far the file has been read. */
  readonly endBytes: number;
  readonly failure: string | undefined;
}

const EMPTY: Page = { text: '', endBytes: 0, failure: undefined };

/** Reads one page of text. With `follow`, also reads data that is appended later. */
function useTextPage(path: string, encoding: string, at: number, follow: boolean): Page {
  const [page, setPage] = useState(EMPTY);
  useEffect(() => {
    const stop = new AbortController();
    // Characters may be cut between two responses.
    const decoder = new TextDecoder(encoding);
    let text = '';
    let endBytes = at;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const read = async () => {
      const response = follow
        ? await readAppendedBytes(path, endBytes, stop.signal)
        : await readFileBytes(path, { offset: endBytes, length: PAGE_BYTES }, stop.signal);
      const bytes = new Uint8Array(await response.arrayBuffer());
      endBytes += bytes.length;
      text = (text + decoder.decode(bytes, { stream: true })).slice(-KEPT_CHARACTERS);
      const same = bytes.length === 0;
      setPage((before) => (same && before.failure === undefined ? before : { text, endBytes, failure: undefined }));
    };
    const run = async () => {
      try {
        await read();
      } catch (error) {
        if (!stop.signal.aborted) setPage({ text, endBytes, failure: errorMessageOf(error) });
      }
      if (follow && !stop.signal.aborted) timer = setTimeout(run, FOLLOW_MS);
    };
    void run();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [path, encoding, at, follow]);
  return page;
}
