import { isFailure } from '@rfs/base/failure';
import {
  type ApiRoute,
  absolutePathSchema,
  arraySchema,
  booleanSchema,
  defineGetRoute,
  definePostRoute,
  enumSchema,
  requestBodySchema,
  stringSchema,
} from '@rfs/namenode/endpoints';
import type { ClientService } from '@rfs/protocol/service';
import { Type } from '@sinclair/typebox';
import { SNAPSHOT_TABLE_NAME } from '../query/messages.js';
import { MAX_QUERY_ROWS, type SqlQueryService } from '../query/queries.js';
import { isByteSizeColumn, PRESET_QUERIES, SQL_TABLE_SCHEMAS } from '../sql/index.js';
import { waitForCommittedChanges } from './export-endpoint.js';

const MAX_SQL_LENGTH = 16_384;

const responseSchema = Type.Object({
  columns: arraySchema(Type.Object({ name: stringSchema, kind: enumSchema(['bytes', 'number', 'other']) })),
  rows: arraySchema(arraySchema(Type.Unknown({ description: 'A number that a double cannot hold is a string.' }))),
  truncated: booleanSchema,
});

const catalog = Type.Object({
  questions: arraySchema(
    Type.Object({ name: stringSchema, summary: stringSchema, bars: stringSchema, sql: stringSchema }),
  ),
  tables: arraySchema(Type.Object({ name: stringSchema, columns: arraySchema(stringSchema) })),
});

const CATALOG = {
  questions: Object.entries(PRESET_QUERIES).map(([name, { summary, bars, sql }]) => ({
    name,
    summary: summary.replace('--days', '90 days').replace(/--before.*/, 'a snapshot'),
    bars,
    sql: sql({ top: 20, days: 90, before: SNAPSHOT_TABLE_NAME }).replace(/^ {6}/gm, '').trim(),
  })),
  tables: Object.entries(SQL_TABLE_SCHEMAS).map(([name, columns]) => ({ name, columns: Object.keys(columns) })),
};

/** SQL over the namespace. */
export function queryRoutes(queries: SqlQueryService, service: ClientService): readonly ApiRoute[] {
  return [
    defineGetRoute('/questions', {
      summary: 'The predefined queries of "rfs meta query" as SQL, and the tables with their columns.',
      by: 'here',
      query: {},
      reply: catalog,
      run: () => CATALOG,
    }),
    // No GET: a page of another site could send it with the user's login, and learn about files from the time it takes.
    definePostRoute('/query', {
      summary: `Runs SQL over the part of the namespace that is visible to the caller. At most ${MAX_QUERY_ROWS} rows are returned.`,
      by: 'here',
      anyUser: true,
      // The longest statement and the longest path, with up to three bytes for each character.
      maxBodyBytes: 96 << 10,
      body: requestBodySchema({
        sql: Type.String({ minLength: 1, maxLength: MAX_SQL_LENGTH, description: "One statement of DuckDB's SQL." }),
        path: Type.Optional(absolutePathSchema),
        snapshot: Type.Optional(
          Type.String({ description: `A snapshot of the path, for the table ${SNAPSHOT_TABLE_NAME}.` }),
        ),
      }),
      reply: responseSchema,
      run: async ({ caller, identity, body, signal }) => {
        const query = { path: '/', snapshot: '', ...body, identity };
        const found =
          (await waitForCommittedChanges(service, caller.user)) ?? (await queries.execute(caller, query, signal));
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
  return isByteSizeColumn(column) ? 'bytes' : 'number';
}
