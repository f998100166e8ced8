import { isFailure } from '@rfs/base/failure';
import { absolutePath, flag, get, list, oneOf, post, type Route, requestBody, text } from '@rfs/namenode/endpoints';
import type { ClientService } from '@rfs/protocol/service';
import { Type } from '@sinclair/typebox';
import { EARLIER } from '../query/messages.js';
import { MAX_QUERY_ROWS, type Queries } from '../query/queries.js';
import { hasBytes, PRESETS, TABLES } from '../sql/index.js';
import { newest } from './export-endpoint.js';

const MAX_SQL_LENGTH = 16_384;

const answer = Type.Object({
  columns: list(Type.Object({ name: text, kind: oneOf(['bytes', 'number', 'other']) })),
  rows: list(list(Type.Unknown({ description: 'A number that a double cannot hold is a string.' }))),
  truncated: flag,
});

const catalog = Type.Object({
  questions: list(Type.Object({ name: text, summary: text, bars: text, sql: text })),
  tables: list(Type.Object({ name: text, columns: list(text) })),
});

const CATALOG = {
  questions: Object.entries(PRESETS).map(([name, { summary, bars, sql }]) => ({
    name,
    summary: summary.replace('--days', '90 days').replace(/--before.*/, 'a snapshot'),
    bars,
    sql: sql({ top: 20, days: 90, before: EARLIER }).replace(/^ {6}/gm, '').trim(),
  })),
  tables: Object.entries(TABLES).map(([name, columns]) => ({ name, columns: Object.keys(columns) })),
};

/** SQL over the namespace. */
export function queryRoutes(queries: Queries, service: ClientService): readonly Route[] {
  return [
    get('/questions', {
      summary: 'The predefined queries of "rfs meta query" as SQL, and the tables with their columns.',
      by: 'here',
      query: {},
      reply: catalog,
      run: () => CATALOG,
    }),
    // No GET: a page of another site could send it with the user's login, and learn about files from the time it takes.
    post('/query', {
      summary: `Runs SQL over the part of the namespace that is visible to the caller. At most ${MAX_QUERY_ROWS} rows are returned.`,
      by: 'here',
      anyUser: true,
      body: requestBody({
        sql: Type.String({ minLength: 1, maxLength: MAX_SQL_LENGTH, description: "One statement of DuckDB's SQL." }),
        path: Type.Optional(absolutePath),
        snapshot: Type.Optional(Type.String({ description: `A snapshot of the path, for the table ${EARLIER}.` })),
      }),
      reply: answer,
      run: async ({ caller, identity, body, signal }) => {
        const query = { path: '/', snapshot: '', ...body, identity };
        const found = (await newest(service, caller.user)) ?? (await queries.answer(caller, query, signal));
        if (isFailure(found)) return found;
        return {
          ...found,
          columns: found.columns.map(({ name, isNumber }) => ({ name, kind: kindOf(name, isNumber) })),
        };
      },
    }),
  ];
}

function kindOf(column: string, isNumber: boolean): 'bytes' | 'number' | 'other' {
  if (!isNumber) return 'other';
  return hasBytes(column) ? 'bytes' : 'number';
}
