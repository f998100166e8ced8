import { hostname } from 'node:os';
import { type Config, tracingOptions as options } from '../config/index.js';
import type { Clock, Random } from '../env/index.js';
import { TraceSampler } from './sampler.js';
import { SpanSender, type SpanSenderOptions } from './span-sender.js';
import { Tracer } from './tracer.js';

/** The path of OTLP for traces. It follows the endpoint, as OpenTelemetry requires it. */
const TRACES_PATH = 'v1/traces';

export interface TracingOptions extends Pick<SpanSenderOptions, 'report'> {
  /** The name of this process among others, if no other is configured. */
  readonly service: string;
  readonly clock: Clock;
  readonly random: Random;
}

/** Switches traces on if a collector is configured. Otherwise returns undefined. */
export function openTracer(config: Config, { service, clock, random, report }: TracingOptions): Tracer | undefined {
  const endpoint = config.get(options.tracingEndpoint);
  if (endpoint === undefined) return undefined;
  const base = endpoint.href.endsWith('/') ? endpoint.href : `${endpoint.href}/`;
  const resource = {
    'service.name': config.get(options.tracingService) ?? service,
    'host.name': hostname(),
    'process.pid': String(process.pid),
  };
  return new Tracer(
    clock,
    random.fork('tracing'),
    new TraceSampler(config.get(options.tracingSampler), config.get(options.tracingShare)),
    new SpanSender({ url: new URL(TRACES_PATH, base), resource, clock, report }),
  );
}
