import type { Config } from '@rfs/base/config';
import type { Clock, Random } from '@rfs/base/env';
import { openTracer, type Tracer } from '@rfs/base/tracing';

/** The traces of one command; undefined when they are off. */
export function openCommandTracer(
  config: Config,
  { clock, random }: { readonly clock: Clock; readonly random: Random },
): Tracer | undefined {
  // An unreachable collector must not change the output of a command.
  return openTracer(config, { service: 'rfs-client', clock, random, report: () => undefined });
}

/** Runs a command, which returns its exit code. If traces are on, the command starts a trace. */
export function runWithTracing(
  tracer: Tracer | undefined,
  name: string,
  command: () => Promise<number>,
): Promise<number> {
  if (tracer === undefined) return command();
  const span = tracer.start(name);
  return span.cover(async () => {
    const code = await command();
    if (code !== 0) span.end(`exit code ${code}`);
    return code;
  });
}
