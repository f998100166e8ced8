import { useEffect, useState } from 'preact/hooks';
import { change, Refusal, textOf, user } from '../api/index.js';

export interface Column {
  readonly name: string;
  readonly kind: 'bytes' | 'number' | 'other';
}

export interface Answer {
  readonly columns: readonly Column[];
  readonly rows: readonly (readonly unknown[])[];
  readonly truncated: boolean;
}

export interface Query {
  readonly sql: string;
  readonly path: string;
  readonly snapshot: string;
}

export type Run =
  | { readonly state: 'running'; readonly note: string; stop(): void }
  | { readonly state: 'answered'; readonly answer: Answer; readonly tookMs: number }
  | { readonly state: 'failed'; readonly failure: string };

const RETRY_MS = 500;

/**
 * Runs a query whenever the `query` object changes. The previous request is aborted, which cancels it on the namenode.
 */
export function useRun(query: Query | undefined): Run | undefined {
  const [run, setRun] = useState<Run>();
  useEffect(() => {
    setRun(undefined);
    if (query === undefined) return undefined;
    const aborter = new AbortController();
    const { signal } = aborter;
    const show = (next: Run) => signal.aborted || setRun(next);
    const stop = () => {
      show({ state: 'failed', failure: 'The query was stopped.' });
      aborter.abort();
    };
    const attempt = async () => {
      const startMs = performance.now();
      try {
        const answer = await change<Answer>('/query', query, signal);
        show({ state: 'answered', answer, tookMs: performance.now() - startMs });
      } catch (error) {
        if (error instanceof Refusal && error.exception === 'RetriableException') {
          show({ state: 'running', note: `Waiting: ${error.message}`, stop });
          setTimeout(attempt, RETRY_MS);
        } else show({ state: 'failed', failure: error instanceof Refusal ? error.details : textOf(error) });
      }
    };
    show({ state: 'running', note: 'Running…', stop });
    void attempt();
    return () => aborter.abort();
  }, [query, user.value]);
  return run;
}
