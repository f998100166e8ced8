import { useEffect, useState } from 'preact/hooks';
import { errorMessageOf, postJson, Refusal } from '../api/index.js';

export interface QueryResultColumn {
  readonly name: string;
  readonly kind: 'bytes' | 'number' | 'other';
}

export interface QueryResult {
  readonly columns: readonly QueryResultColumn[];
  readonly rows: readonly (readonly unknown[])[];
  readonly truncated: boolean;
}

export interface SqlQueryRequest {
  readonly sql: string;
  readonly path: string;
  readonly snapshot: string;
}

export type QueryRunState =
  | { readonly state: 'running'; readonly note: string; stop(): void }
  | { readonly state: 'done'; readonly result: QueryResult; readonly tookMs: number }
  | { readonly state: 'failed'; readonly failure: string };

const RETRY_MS = 500;

/**
 * Runs a query whenever the `query` object changes. The previous request is aborted, which cancels it on the namenode.
 */
export function useSqlQuery(query: SqlQueryRequest | undefined): QueryRunState | undefined {
  const [run, setRun] = useState<QueryRunState>();
  useEffect(() => {
    setRun(undefined);
    if (query === undefined) return undefined;
    const aborter = new AbortController();
    const { signal } = aborter;
    const show = (next: QueryRunState) => signal.aborted || setRun(next);
    const stop = () => {
      show({ state: 'failed', failure: 'The query was stopped.' });
      aborter.abort();
    };
    const attempt = async () => {
      const startMs = performance.now();
      try {
        const result = await postJson<QueryResult>('/query', query, signal);
        show({ state: 'done', result, tookMs: performance.now() - startMs });
      } catch (error) {
        if (error instanceof Refusal && error.exception === 'RetriableException') {
          show({ state: 'running', note: `Waiting: ${error.message}`, stop });
          setTimeout(attempt, RETRY_MS);
        } else show({ state: 'failed', failure: error instanceof Refusal ? error.details : errorMessageOf(error) });
      }
    };
    show({ state: 'running', note: 'Running…', stop });
    void attempt();
    return () => aborter.abort();
  }, [query]);
  return run;
}
