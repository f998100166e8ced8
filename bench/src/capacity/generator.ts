import { join, resolve } from 'node:path';
import type { Testbed } from '../disks/index.js';
import { runProgram } from '../peers/index.js';

const SOURCE = resolve(import.meta.dirname, '../../go');

/** How often something has happened during a command, with descriptions of the first few cases. */
interface CountedEvents {
  readonly count: number;
  readonly examples?: readonly string[];
}

/** The result of one command. An operation is one call, except that a new file takes three, and the reports of its replicas. */
export interface CapacityResult {
  /** The number of operations, including those that were wrong or have failed. */
  readonly count: number;
  readonly seconds: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
  /** The rate of a client at the slowest namenode, divided by that at the fastest: 1 if no namenode starves its clients. */
  readonly evenness: number;
  /** The number of writer checks that have succeeded, and of the `rfsCheckWriter` calls that were sent. */
  readonly writerChecks: number;
  readonly writerCheckCalls: number;
  /** The CPU time of the generator itself. */
  readonly cpuSeconds: number;
  /** Responses that contradict an acknowledged change. */
  readonly wrong: CountedEvents;
  /** Operations that were refused for another reason, such as a full disk, or got no response within a minute. */
  readonly failed: CountedEvents;
  /** Attempts that were repeated after a lost connection, a timeout, or an exception after which Hadoop's client retries. */
  readonly retried: CountedEvents;
}

export interface CapacityGeneratorOptions {
  /** Their RPC addresses, as host:port. All must be running at the start, and have no other datanodes. */
  readonly namenodes: readonly string[];
  /** How many of the first namenodes serve clients; by default all. The others only get reports. */
  readonly servingCount?: number;
  readonly clients: number;
  readonly datanodes: number;
  /** The clients log in with a delegation token, and require block tokens. The datanodes of rfs then check each writer. */
  readonly usesTokens?: boolean;
}

/** Runs one of the commands that bench/go/main.go describes, such as `mix 5`. Throws if the generator has exited. */
export type CapacityGenerator = (command: string) => Promise<CapacityResult>;

/** Builds and starts the load generator in bench/go, which runs until the testbed is closed. Needs Go. */
export async function startCapacityGenerator(
  testbed: Testbed,
  { namenodes, servingCount = namenodes.length, clients, datanodes, usesTokens = false }: CapacityGeneratorOptions,
): Promise<CapacityGenerator> {
  const program = join(testbed.directory, 'generator');
  await runProgram('go', ['build', '-C', SOURCE, '-buildvcs=false', '-o', program]);
  const flags = Object.entries({ namenodes, serving: servingCount, clients, datanodes, tokens: usesTokens });
  return testbed.startCoprocess('generator', [program, ...flags.map(([name, value]) => `-${name}=${value}`)]);
}
