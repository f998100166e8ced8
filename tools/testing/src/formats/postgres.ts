import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const SCRIPT = join(import.meta.dirname, '../../compat/postgres.sh');

/** In the directory of the cluster. */
export const POSTGRES_DUMP_FILE = 'postgres.sql';

/** An empty PostgreSQL on loopback. All methods throw if a program fails. */
export class TestPostgresServer {
  private readonly directory = mkdtempSync(join(tmpdir(), 'rfs-postgres-'));
  readonly url: string = run('bash', [SCRIPT, 'up', this.directory]).trim();

  /** All tables as SQL. It is without the lines that only a newer psql knows. */
  dump(): string {
    return run('pg_dump', ['--no-owner', this.url]).replace(/^\\(un)?restrict .*$/gm, '');
  }

  /** Runs SQL, such as that of a dump. */
  execute(sql: string): void {
    run('psql', ['--no-psqlrc', '--set', 'ON_ERROR_STOP=1', this.url], sql);
  }

  /** Also removes its data. */
  stop(): void {
    run('bash', [SCRIPT, 'down', this.directory]);
  }
}

function run(program: string, words: readonly string[], input = ''): string {
  return execFileSync(program, words, { input, encoding: 'utf8', maxBuffer: Number.POSITIVE_INFINITY });
}
