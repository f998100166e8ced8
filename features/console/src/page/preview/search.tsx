import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { errorMessageOf } from '../api/index.js';
import { formatBytes, formatCount, formatCountWithNoun } from '../shared/index.js';
import { undecodableNotice } from './encoding.js';
import { streamFileText } from './file-text.js';
import { findMatchingLines, type MatchingLine } from './matching-lines.js';
import type { TextPreviewProps } from './props.js';

const MAX_MATCHES = 1000;
const SHOW_EVERY_MS = 200;

interface SearchProps extends TextPreviewProps {
  /** Shown beside the field. */
  readonly controls: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A field to search the whole file. While it is used, the matching lines take the place of `children`. */
export function FileContentSearch({ controls, children, ...file }: SearchProps) {
  const [typed, setTyped] = useState('');
  const [wanted, setWanted] = useState('');
  return (
    <>
      <form
        class="preview-bar text-search"
        onSubmit={(event) => {
          event.preventDefault();
          setWanted(typed);
        }}
      >
        <input
          type="search"
          aria-label="Search in the file"
          placeholder="Search in the file"
          value={typed}
          onInput={({ currentTarget: { value } }) => {
            setTyped(value);
            if (value === '') setWanted('');
          }}
        />
        <button type="submit">Search</button>
        {controls}
      </form>
      {wanted === '' ? children : <Matches key={`${file.encoding} ${wanted}`} {...file} wanted={wanted} />}
    </>
  );
}

interface Progress {
  readonly matches: readonly MatchingLine[];
  readonly fetchedBytes: number;
  readonly isOver: boolean;
  readonly failure: string | undefined;
}

function Matches({ path, status, encoding, wanted }: TextPreviewProps & { readonly wanted: string }) {
  const [stop] = useState(() => new AbortController());
  const [progress, show] = useState<Progress>({ matches: [], fetchedBytes: 0, isOver: false, failure: undefined });
  useEffect(() => {
    const now = {
      matches: [] as MatchingLine[],
      fetchedBytes: 0,
      isOver: false,
      failure: undefined as string | undefined,
    };
    const timer = setInterval(() => show({ ...now }), SHOW_EVERY_MS);
    async function* text(): AsyncGenerator<string> {
      const fetched = (bytes: number): void => {
        now.fetchedBytes = bytes;
      };
      for await (const chunk of streamFileText(path, encoding, stop.signal, fetched)) {
        now.failure ??= undecodableNotice(chunk, encoding);
        yield chunk;
      }
    }
    const search = async () => {
      for await (const match of findMatchingLines(text(), wanted)) if (now.matches.push(match) === MAX_MATCHES) break;
    };
    search()
      .finally(() => clearInterval(timer))
      .then(
        () => show({ ...now, isOver: true }),
        (error) =>
          show({
            ...now,
            isOver: true,
            failure: stop.signal.aborted
              ? 'The search was stopped.'
              : `The search is incomplete. ${errorMessageOf(error)}`,
          }),
      );
    return () => stop.abort();
  }, []);
  const { matches, fetchedBytes, isOver, failure } = progress;
  const isCut = matches.length === MAX_MATCHES;
  return (
    <>
      <div class="preview-bar">
        <span role="status">
          {isCut ? 'The first ' : ''}
          {formatCountWithNoun(matches.length, 'matching line')}
          {!isCut && ` in ${formatBytes(fetchedBytes)} of ${formatBytes(Math.max(status.length, fetchedBytes))}`}
        </span>
        {!isOver && (
          <button type="button" onClick={() => stop.abort()}>
            Stop
          </button>
        )}
        {failure !== undefined && <span class="failure">{failure}</span>}
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keyboard */}
      <pre class="text" tabIndex={0}>
        {matches.map(({ line, before, found, after }) => (
          <div key={line}>
            <span class="muted">{formatCount(line).padStart(10)} </span> {before}
            <mark>{found}</mark>
            {after}
          </div>
        ))}
      </pre>
    </>
  );
}
