import { maxOf } from '@rfs/base/collections';
import { systemClock, systemRandom } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { openClient } from '@rfs/client/environment';
import { HttpClient } from '@rfs/client/http';
import { clientSettings } from '@rfs/client/settings';
import yargs from 'yargs';
import type { Command } from '../../contract/index.js';
import { clientConfig, resolveAuthorityAndPath, takeGenericOptions } from '../../hadoop/index.js';
import { parseOptions, reportCommandError, UsageError, unwrapParagraphs } from '../../options/index.js';
import { type Terminal, trustedLines } from '../../terminal/index.js';
import { BENCHMARKS, type Benchmark, type BenchmarkResult } from './benchmarks.js';
import { type Bottleneck, findBottleneck } from './bottleneck.js';
import { ResourceUsageReader } from './resource-usage.js';

const HELP = `rfs bench [PATH]

Benchmarks the cluster from this machine in about a minute: namenode requests, one large file, and many small files.
All data is written to a new directory under PATH (default: your home directory), which is deleted afterwards.
Unless you are a superuser, undelete then retains it like any deleted directory.
The USUAL column shows the minimum that a healthy cluster of commodity servers achieves.

Each result is followed by its limit: the resource that was saturated, according to the metrics of the daemons and of
this machine. If no resource was saturated, the limit is latency, or unknown if a resource could not be measured.`;

const SECONDS = 8;
const MAX_SECONDS = 600;
const INTERRUPTED = 130;
const NAME_WIDTH = maxOf(BENCHMARKS.map(({ name }) => name.length));

/** `rfs bench`: benchmarks the user's cluster, compares the results with typical values, and names the bottleneck. */
export const benchCommand: Command = {
  async run(args, context) {
    const { terminal } = context;
    const interrupt = new AbortController();
    const stop = (): void => interrupt.abort();
    let client: DfsClient | undefined;
    try {
      const generic = takeGenericOptions(args);
      const parser = yargs([])
        .parserConfiguration({ 'parse-positional-numbers': false })
        .usage(unwrapParagraphs(HELP))
        .option('seconds', { type: 'number', default: SECONDS, describe: 'duration of each of the six benchmarks' })
        .option('json', { type: 'boolean', default: generic.json, describe: 'print one line of JSON per benchmark' });
      const parsed = await parseOptions('rfs bench', parser, generic.rest, terminal);
      if (typeof parsed === 'number') return parsed;
      const { seconds, json } = parsed;
      const paths = (parsed as unknown as { readonly _: readonly unknown[] })._.map(String);
      if (paths.length > 1) throw new UsageError(`expected one path, but got ${paths.join(' ')}`);
      if (!(seconds > 0 && seconds <= MAX_SECONDS)) {
        throw new UsageError(`--seconds must be above 0 and at most ${MAX_SECONDS}`);
      }
      const { config, user, credentials, defaultFs } = clientConfig(generic, context);
      const home = `${clientSettings(config).homePrefix}/${user}`;
      const { authority, path } = resolveAuthorityAndPath(paths[0] ?? home, defaultFs, home);
      const random = systemRandom();
      client = openClient({ config, user, credentials }, { authority });
      const directory = `${path === '/' ? '' : path}/rfs-bench-${random.below(2 ** 31)}`;
      const load = new ResourceUsageReader(new HttpClient({ authority, config, user, credentials }), systemClock);
      await load.findDaemons(authority);
      process.once('SIGINT', stop).once('SIGTERM', stop);
      await client.mkdirs(directory);
      try {
        if (!json) terminal.out(line('', 'RESULT', 'P50', 'P99', 'USUAL'));
        for (const measure of BENCHMARKS) {
          const { signal } = interrupt;
          const before = await load.read(measure.usesDatanodes);
          const startMs = systemClock.monotonicMs();
          const result = await measure.run({ client, clock: systemClock, directory, lastsMs: seconds * 1000, signal });
          if (signal.aborted) return INTERRUPTED;
          const tookMs = systemClock.monotonicMs() - startMs;
          const limit = findBottleneck(before, await load.read(measure.usesDatanodes), tookMs);
          show(measure, result, limit, json, terminal);
        }
      } finally {
        await client.delete(directory, true);
        // The purge needs all nameservices, and the results are valid without it.
        await client.deleted
          .purgeIfPermitted(directory)
          .catch((error) => reportCommandError(`bench: ${directory} is deleted, but still retained`, error, terminal));
      }
      return 0;
    } catch (error) {
      return reportCommandError('bench', error, terminal);
    } finally {
      process.off('SIGINT', stop).off('SIGTERM', stop);
      client?.close();
    }
  },
};

function show(
  { name, unit, usual }: Benchmark,
  result: BenchmarkResult,
  limit: Bottleneck,
  json: boolean,
  terminal: Terminal,
): void {
  const slow = result.perSecond < usual;
  if (json) {
    terminal.out(`${JSON.stringify({ name, unit, ...result, usual, slow, limit })}\n`);
    return;
  }
  const [p50, p99] = [result.p50Ms, result.p99Ms].map((ms) => (ms === undefined ? '' : `${ms.toFixed(1)} ms`));
  const least = `${rounded(usual)} ${unit} or more${slow ? '   SLOW' : ''}`;
  terminal.out(line(name, `${rounded(result.perSecond)} ${unit}`, p50 as string, p99 as string, least));
  terminal.out(trustedLines(`  limit: ${limit.resource}. ${limit.reason}\n  next: ${limit.next}\n`));
}

function rounded(value: number): string {
  return value < 10 ? value.toFixed(1) : Math.round(value).toLocaleString('en-US');
}

function line(name: string, result: string, p50: string, p99: string, usual: string): string {
  return `${name.padEnd(NAME_WIDTH)} ${result.padStart(15)} ${p50.padStart(10)} ${p99.padStart(10)}   ${usual}\n`;
}
