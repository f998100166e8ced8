/** The SQL is invalid, DuckDB could not execute it, or DuckDB is not installed. */
export class SqlError extends Error {}

/** The part of DuckDB's package that is used here. The package is optional, so its own types may be missing. */
interface DuckDbPackage {
  readonly DuckDBInstance: {
    create(path: string, settings: Readonly<Record<string, string>>): Promise<{ connect(): Promise<Connection> }>;
  };
}

interface Connection {
  run(sql: string): Promise<unknown>;
  streamAndReadUntil(
    sql: string,
    rows: number,
  ): Promise<{
    columnNames(): readonly string[];
    columnTypes(): readonly { toString(): string }[];
    getRowsJson(): readonly (readonly unknown[])[];
  }>;
  extractStatements(sql: string): Promise<{ readonly count: number }>;
}

/** The result of a query. */
export interface SqlResult {
  readonly columns: readonly { readonly name: string; readonly isNumber: boolean }[];
  /** Texts, numbers, booleans, null, and lists and objects of these. */
  readonly rows: readonly (readonly unknown[])[];
}

/** A step of DuckDB's plan for a query. A step that reads a table names it. */
interface PlanStep {
  readonly children: readonly PlanStep[];
  readonly extra_info: { readonly Table?: string; readonly Projections?: string | readonly string[] };
}

const NUMBER = /^(U?(TINY|SMALL|BIG|HUGE)?INT(EGER)?|DECIMAL.*|DOUBLE|FLOAT)$/;
/** Nothing is fetched from the network, and times are shown in UTC. */
const SETTINGS = { autoinstall_known_extensions: 'false' };

/** An SQL database in memory. */
export class DuckDbDatabase {
  private readonly connection: Connection;

  private constructor(connection: Connection) {
    this.connection = connection;
  }

  /** Throws SqlError if DuckDB is not installed. */
  static async open(settings: Readonly<Record<string, string>> = {}): Promise<DuckDbDatabase> {
    let found: DuckDbPackage;
    try {
      // The build puts the package into the bundle, except for its native part. As a `string`, the name needs no types.
      found = ((await import('@duckdb/node-api' as string)) as { readonly default: DuckDbPackage }).default;
    } catch (error) {
      const reason = (error as Error).message.split('\n', 1)[0];
      throw new SqlError(`queries require the package @duckdb/node-api, which cannot be loaded: ${reason}`);
    }
    const instance = await found.DuckDBInstance.create(':memory:', { ...SETTINGS, ...settings });
    const database = new DuckDbDatabase(await instance.connect());
    await database.run("set TimeZone = 'UTC'");
    return database;
  }

  /**
   * From now on, no SQL can install or load an extension, use the network, open other files than these, or change a
   * setting, except for the one that {@link columnsIn} needs. DuckDB has no way to undo this.
   */
  async confineTo(files: readonly string[]): Promise<void> {
    await this.run(
      `set allowed_paths = [${files.map(quoteSqlLiteral).join(', ')}]; set enable_external_access = false`,
    );
    await this.run("set allowed_configs = ['disabled_optimizers']; set lock_configuration = true");
  }

  /** The tables that a query reads, with the columns that it needs of them. Throws SqlError for invalid SQL. */
  async columnsIn(sql: string): Promise<ReadonlyMap<string, readonly string[]>> {
    const { count } = await this.connection.extractStatements(sql).catch(refuse);
    if (count !== 1) throw new SqlError('expected one SQL statement');
    // With these optimizations, the plan for empty tables would not read all columns that are needed later.
    await this.run("set disabled_optimizers = 'filter_pushdown,statistics_propagation,empty_result_pullup'");
    const { rows } = await this.query(`explain (format json)\n${sql}`);
    await this.run("set disabled_optimizers = ''");
    const found = new Map<string, string[]>();
    const visit = ({ children, extra_info: { Table: table, Projections: columns = [] } }: PlanStep): void => {
      const name = table?.replace('memory.main.', '');
      if (name !== undefined) found.set(name, [...(found.get(name) ?? []), ...[columns].flat()]);
      children.forEach(visit);
    };
    (JSON.parse(String(rows[0]?.[1])) as readonly PlanStep[]).forEach(visit);
    return found;
  }

  /** Throws SqlError with DuckDB's message if the statement is wrong. */
  async run(sql: string): Promise<void> {
    await this.connection.run(sql).catch(refuse);
  }

  /** The first rows of the result. The remaining rows are not computed if the query allows that. Throws SqlError. */
  async query(sql: string, maxRows = Number.POSITIVE_INFINITY): Promise<SqlResult> {
    const reader = await this.connection.streamAndReadUntil(sql, maxRows).catch(refuse);
    const types = reader.columnTypes().map((type) => NUMBER.test(String(type)));
    return {
      columns: reader.columnNames().map((name, at) => ({ name, isNumber: types[at] === true })),
      rows: reader
        .getRowsJson()
        .slice(0, maxRows)
        .map((row) => row.map((value, at) => (types[at] && typeof value === 'string' ? numberOf(value) : value))),
    };
  }
}

/**
 * DuckDB returns wide numbers as text. Converts them, except for NaN, infinity and values that a double would round.
 */
function numberOf(text: string): number | string {
  return Math.abs(Number(text)) <= Number.MAX_SAFE_INTEGER ? Number(text) : text;
}

/** Quotes a string as an SQL literal. */
export function quoteSqlLiteral(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

function refuse(error: unknown): never {
  throw new SqlError((error as Error).message);
}
