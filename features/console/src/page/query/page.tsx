import { useEffect, useMemo, useState } from 'preact/hooks';
import { getJson } from '../api/index.js';
import { CollapsibleSection, navigate, routeSearchParams, useRequest } from '../shared/index.js';
import { QueryResultTable } from './result.jsx';
import { type SqlQueryRequest, useSqlQuery } from './run.js';
import { buildNameSearchSql } from './search.js';

interface Catalog {
  readonly questions: readonly Readonly<Record<'name' | 'summary' | 'bars' | 'sql', string>>[];
  readonly tables: readonly { readonly name: string; readonly columns: readonly string[] }[];
}

/**
 * SQL over the namespace. The URL contains the query, so that it can be shared: `sql`, a preset `preset`, or a `name`
 * to search for, below `path`.
 */
export function QueryPage() {
  const { value: catalog, failure } = useRequest(() => getJson<Catalog>('/questions'), ['']);
  return (
    <div class="page query">
      <header class="page-title">
        <h1>Query</h1>
        <p class="muted">SQL over the files, directories, blocks and replicas that you may see.</p>
      </header>
      {failure !== undefined && <p class="failure">{failure}</p>}
      {catalog !== undefined && <Workbench {...catalog} />}
    </div>
  );
}

function Workbench({ questions, tables }: Catalog) {
  const given = routeSearchParams.value;
  const preset = questions.find(({ name }) => name === given.get('question'));
  const request = useMemo((): SqlQueryRequest => {
    const name = given.get('name');
    const sql = given.get('sql') ?? preset?.sql ?? (name === null ? '' : buildNameSearchSql(name));
    return { sql, path: given.get('path') || '/', snapshot: given.get('snapshot') ?? '' };
  }, [given]);
  const [draft, setDraft] = useState(request);
  useEffect(() => setDraft(request), [request]);
  const [name, setName] = useState(given.get('name') ?? '');
  const lacksSnapshot = preset !== undefined && needsSnapshot(request) && request.snapshot === '';
  const run = useSqlQuery(request.sql === '' || lacksSnapshot ? undefined : request);

  const linkTo = (what: Readonly<Record<string, string>>) => {
    const { path, snapshot } = draft;
    return `/query?${new URLSearchParams({ ...what, path, ...(snapshot !== '' && { snapshot }) })}`;
  };
  const submit = (what: Readonly<Record<string, string>>) => (event: Event) => {
    event.preventDefault();
    navigate(linkTo(what));
  };
  const runDraft = submit(draft.sql === preset?.sql ? { question: preset.name } : { sql: draft.sql });
  const field = (key: keyof SqlQueryRequest) => ({
    value: draft[key],
    spellcheck: false,
    onInput: (event: Event) => setDraft({ ...draft, [key]: (event.currentTarget as HTMLInputElement).value }),
  });
  return (
    <>
      <nav class="questions" aria-label="Predefined queries">
        {questions.map((each) => (
          <a key={each.name} href={linkTo({ question: each.name })} title={each.summary} aria-current={each === preset}>
            {each.name}
          </a>
        ))}
        <form onSubmit={submit({ name })}>
          <input
            type="search"
            required
            aria-label="Search by name"
            placeholder="Search by name, such as *.csv"
            value={name}
            onInput={(event) => setName(event.currentTarget.value)}
          />
        </form>
      </nav>
      <form class="editor" onSubmit={runDraft}>
        <textarea
          aria-label="SQL"
          required
          rows={6}
          placeholder="select owner, sum(length) from files group by owner"
          onKeyDown={(event) => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && runDraft(event)}
          {...field('sql')}
        />
        <div class="toolbar">
          <button type="submit" class="primary" title="Ctrl+Enter">
            Run
          </button>
          <label>
            Directory <input required pattern="/.*" title="An absolute path" {...field('path')} />
          </label>
          {needsSnapshot(draft) && (
            <label>
              Since the snapshot <input required {...field('snapshot')} />
            </label>
          )}
        </div>
      </form>
      {preset !== undefined && <h2 class="question">{preset.summary}</h2>}
      {lacksSnapshot && <p class="muted">Name a directory and one of its snapshots, and press Run.</p>}
      {run?.state === 'running' && (
        <div class="toolbar">
          <span role="status">{run.note}</span>
          <button type="button" onClick={run.stop}>
            Stop
          </button>
        </div>
      )}
      {run?.state === 'failed' && (
        <pre class="failure" role="alert">
          {run.failure}
        </pre>
      )}
      {run?.state === 'done' && <QueryResultTable result={run.result} tookMs={run.tookMs} bars={preset?.bars} />}
      <Tables tables={tables} open={request.sql === ''} />
    </>
  );
}

function needsSnapshot({ sql }: SqlQueryRequest): boolean {
  return /\b(from|join)\s+earlier\b/i.test(sql);
}

function Tables({ tables, open }: Pick<Catalog, 'tables'> & { readonly open: boolean }) {
  return (
    <CollapsibleSection title="Tables and columns" open={open}>
      <dl class="facts">
        {tables.map(({ name, columns }) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{columns.join(', ')}</dd>
          </div>
        ))}
        <div>
          <dt>earlier</dt>
          <dd>the files of a snapshot</dd>
        </div>
      </dl>
      <p class="muted">
        The dialect is DuckDB's. Sizes are bytes, and times are in UTC. Write <code>"group"</code> with its quotes.
      </p>
    </CollapsibleSection>
  );
}
