import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const COMPAT = fileURLToPath(new URL('../../../../tools/testing/compat/', import.meta.url));

/** A real PostgreSQL. See tools/testing/compat/postgres.sh. */
export function startPostgres() {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-postgres-'));
  const run = (command: 'up' | 'pool' | 'kill' | 'down'): string =>
    execFileSync(join(COMPAT, 'postgres.sh'), [command, directory], { encoding: 'utf8' }).trim();
  return { url: run('up'), directory, run };
}

/** The mock store of TiKV's Go client. tools/testing/compat/tikv-standin/main.go describes its arguments and commands. */
export async function startMockTikv(...args: string[]) {
  const program = execFileSync(join(COMPAT, 'tikv-standin/build.sh'), { encoding: 'utf8' }).trim();
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => {
    const { done, value } = await lines.next();
    if (done) throw new Error('the stand-in for TiKV has ended');
    // TiKV's Go client logs to standard output.
    return value.startsWith('[') ? nextLine() : value;
  };
  return {
    pd: await nextLine(),
    async tell(command: string): Promise<{ regions: number; safePoint: bigint }> {
      child.stdin.write(`${command}\n`);
      const [regions, safePoint] = (await nextLine()).split(' ');
      return { regions: Number(regions), safePoint: BigInt(safePoint!) };
    },
    signal: (signal: NodeJS.Signals) => void child.kill(signal),
    stop: () => void child.stdin.end(),
  };
}
