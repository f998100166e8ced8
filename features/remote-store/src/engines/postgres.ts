import type { PostgresLocation } from '@rfs/base/config';
import type { Clock, Timer } from '@rfs/base/env';
import { unconnectedSocket } from '@rfs/base/network';
import type {
  RemoteStoreEngine,
  RemoteStoreReadRequest,
  RemoteStoreReadResult,
  Row,
  RowWrite,
} from '@rfs/namenode/store';
import pg from 'pg';
import { pageFetchLimit, toRangePage } from './pagination.js';

const MAX_CONNECTIONS = 8;
const MAX_ATTEMPTS = 5;

/** Error codes (https://www.postgresql.org/docs/current/errcodes-appendix.html). */
const UNDEFINED_TABLE = '42P01';
/** Conflicts with a concurrent transaction, including one that creates the table. The statement had no effect. */
const LOST_A_RACE = ['40001', '40P01', '23505', '42P07', '42710'];

/** The key of the head record, which every commit updates. It sorts before all rows. */
const HEAD_KEY = Buffer.alloc(0);
const FIRST_KEY = Buffer.alloc(1);

/** Settings for each connection. Only those that the server supports are applied. */
const SESSION_SETTINGS = {
  default_transaction_isolation: 'repeatable read',
  // One plan that uses the index, also if it was made while the table was small.
  plan_cache_mode: 'force_generic_plan',
  enable_seqscan: 'off',
  enable_bitmapscan: 'off',
  jit: 'off',
  max_parallel_workers_per_gather: '0',
  // The server frees the connections of a namenode whose host has vanished after 25 s, and not after two hours.
  tcp_keepalives_idle: '5',
  tcp_keepalives_interval: '5',
  tcp_keepalives_count: '4',
  // CockroachDB needs this setting for a statement that modifies one table more than once.
  enable_multiple_modifications_of_table: 'on',
};

/** Each call is one statement. So it is one round trip and one snapshot, and a namenode that hangs holds no lock. */
function statementsFor(table: string) {
  // Rows beyond the limit of bytes only show that there are more, so their values stay on the server.
  const scan = (reverse: boolean) => `
    SELECT n::int4, key, CASE WHEN total - length(value) < max_bytes THEN value ELSE '' END
    FROM unnest($2::bytea[], $3::bytea[], $4::int8[], $5::int8[], $6::bool[])
        WITH ORDINALITY AS r(low, high, max_rows, max_bytes, reverse, n),
      LATERAL (SELECT key, value, sum(length(value)) OVER (ORDER BY key ${reverse ? 'DESC' : 'ASC'} ROWS UNBOUNDED PRECEDING) AS total
        FROM (SELECT key, value FROM "${table}" WHERE key >= low AND key < high
          ORDER BY key ${reverse ? 'DESC' : 'ASC'} LIMIT max_rows) AS found) AS page
    WHERE reverse = ${reverse}`;
  const commit = (changeHead: string) => `
    WITH head AS (${changeHead} RETURNING 1),
      puts AS (INSERT INTO "${table}" SELECT * FROM unnest($1::bytea[], $2::bytea[]) WHERE EXISTS (SELECT 1 FROM head)
        ON CONFLICT (key) DO UPDATE SET value = excluded.value RETURNING 1),
      deletes AS (DELETE FROM "${table}" WHERE key = ANY($3::bytea[]) AND EXISTS (SELECT 1 FROM head) RETURNING 1)
    SELECT 1 FROM head`;
  return {
    // Free space in each page allows heap-only (HOT) updates, which need no new index entry.
    create: `CREATE TABLE "${table}" (key bytea PRIMARY KEY, value bytea NOT NULL) WITH (fillfactor = 90)`,
    read: `SELECT 0::int4 AS n, key, value FROM "${table}" WHERE key = ANY($1::bytea[])
      UNION ALL ${scan(false)} UNION ALL ${scan(true)}`,
    // A conflict with a head that is newer than the snapshot is an error, at each attempt while another writer is
    // active. So the snapshot is checked first.
    firstCommit: commit(`INSERT INTO "${table}" SELECT ''::bytea, $4::bytea
      WHERE NOT EXISTS (SELECT 1 FROM "${table}" WHERE key = '') ON CONFLICT DO NOTHING`),
    commit: commit(`UPDATE "${table}" SET value = $4 WHERE key = '' AND value = $5`),
  };
}

type Statements = ReturnType<typeof statementsFor>;

/** `n` is 0 for a row that was requested by its key. Otherwise it is the number of its range, from 1. */
interface FoundRow {
  readonly n: number;
  readonly key: Buffer;
  readonly value: Buffer;
}

/** A namespace in one table of PostgreSQL, or of a server with its protocol. The first commit creates the table. */
export class PostgresEngine implements RemoteStoreEngine {
  private readonly pool: pg.Pool;
  private readonly statements: Statements;
  private readonly timeoutMs: number;
  private readonly clock: Clock;

  constructor({ url, table }: PostgresLocation, timeoutMs: number, clock: Clock) {
    this.statements = statementsFor(table);
    this.timeoutMs = timeoutMs;
    this.clock = clock;
    this.pool = new pg.Pool({
      connectionString: url,
      fallback_application_name: 'rfs',
      stream: unconnectedSocket,
      max: MAX_CONNECTIONS,
      // These timeouts cancel the work of an abandoned call, and replace its connection.
      connectionTimeoutMillis: timeoutMs,
      query_timeout: timeoutMs,
      onConnect: (client) => prepareSession(client, timeoutMs),
    });
    // An idle connection was lost. The pool makes a new one when it needs it.
    this.pool.on('error', () => undefined);
  }

  async read({ keys, ranges }: RemoteStoreReadRequest): Promise<RemoteStoreReadResult> {
    const parameters = [
      [HEAD_KEY, ...keys],
      ranges.map(({ from }) => (from.length === 0 ? FIRST_KEY : from)),
      ranges.map(({ to }) => to),
      ranges.map(pageFetchLimit),
      ranges.map(({ maxBytes }) => maxBytes),
      ranges.map(({ reverse }) => reverse),
    ];
    const found = await this.run(() => this.query('read', parameters).catch(ifNoTable([])));
    const values = new Map<string, Uint8Array>();
    const pages = ranges.map((): Row[] => []);
    // SQL promises no order here.
    for (const { n, key, value } of found.sort((a, b) => a.n - b.n || Buffer.compare(a.key, b.key))) {
      if (n === 0) values.set(key.toString('latin1'), value);
      else pages[n - 1]!.push({ key, value });
    }
    return {
      head: values.get(''),
      values: keys.map((key) => values.get(Buffer.from(key).toString('latin1'))),
      ranges: ranges.map((range, at) => toRangePage(range, range.reverse ? pages[at]!.reverse() : pages[at]!)),
    };
  }

  async commit(
    expectedHead: Uint8Array | undefined,
    newHead: Uint8Array,
    writes: readonly RowWrite[],
  ): Promise<boolean> {
    const puts = writes.filter(({ value }) => value !== null);
    const deletes = writes.filter(({ value }) => value === null);
    const parameters = [
      puts.map(({ key }) => key),
      puts.map(({ value }) => value),
      deletes.map(({ key }) => key),
      newHead,
    ];
    const heads = await this.run(async () => {
      if (expectedHead !== undefined) return this.query('commit', [...parameters, expectedHead]).catch(ifNoTable([]));
      const first = await this.query('firstCommit', parameters).catch(ifNoTable(undefined));
      return first ?? this.query('create', []).then(() => this.query('firstCommit', parameters));
    });
    return heads.length > 0;
  }

  close(): Promise<void> {
    return this.pool.end();
  }

  private async query(name: keyof Statements, values: unknown[]): Promise<FoundRow[]> {
    return (await this.pool.query<FoundRow>({ name, text: this.statements[name], values })).rows;
  }

  /** Runs `work` with a deadline, and retries it after a conflict. */
  private async run<T>(work: () => Promise<T>): Promise<T> {
    let timer: Timer | undefined;
    const deadline = new Promise<never>((_, reject) => {
      timer = this.clock.setTimer(this.timeoutMs, () => reject(new Error(`no response within ${this.timeoutMs} ms`)));
    });
    try {
      for (let attempt = 1; ; attempt++) {
        try {
          return await Promise.race([work(), deadline]);
        } catch (error) {
          const { code = '', message } = error as pg.DatabaseError;
          if (attempt < MAX_ATTEMPTS && LOST_A_RACE.includes(code)) continue;
          throw new Error(`PostgreSQL: ${message || code}`);
        }
      }
    } finally {
      timer?.cancel();
    }
  }
}

/**
 * Applies the session settings. They are not sent in the startup packet, because PgBouncer rejects unknown parameters.
 */
async function prepareSession(client: pg.ClientBase, timeoutMs: number): Promise<void> {
  // The journal is truncated after a commit, so commits must be durable, also on a synchronous standby. Only `remote_apply` is
  // stronger than `on`.
  await client.query(
    `SELECT set_config(name, coalesce($1::jsonb ->> name, 'on'), false) FROM pg_settings
      WHERE $1::jsonb ? name OR (name = 'synchronous_commit' AND setting <> 'remote_apply')`,
    [{ ...SESSION_SETTINGS, statement_timeout: `${timeoutMs}` }],
  );
  const { rows } = await client.query<{ standby: boolean }>('SELECT pg_is_in_recovery() AS standby');
  if (rows[0]?.standby) throw new Error('this server is a standby, which may lack commits. rfs needs the primary');
}

function ifNoTable<T>(result: T): (error: pg.DatabaseError) => T {
  return (error) => {
    if (error.code !== UNDEFINED_TABLE) throw error;
    return result;
  };
}
