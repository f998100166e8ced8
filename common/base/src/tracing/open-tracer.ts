import { hostname } from 'node:os';
import { type Config, tracingOptions as options } from '../config/index.js';
import type { Clock, Random } from '../env/index.js';
import { readExporterSettings } from './exporter-settings.js';
import { TraceSampler } from './sampler.js';
import { SpanSender, type SpanSenderOptions } from './span-sender.js';
import { Tracer } from './tracer.js';

export interface TracingOptions extends Pick<SpanSenderOptions, 'report'> {
  /** The name of this process among others, if no other is configured. */
  readonly service: string;
  readonly clock: Clock;
  readonly random: Random;
}

/** Switches traces on if a collector is configured. Otherwise returns undefined. Throws ConfigError. */
export function openTracer(config: Config, { service, clock, random, report }: TracingOptions): Tracer | undefined {
  const settings = readExporterSettings(config, (variable, expected) =>
    report('an environment variable is ignored', { variable, expected }),
  );
  if (settings === undefined) return undefined;
  const resource = {
    'host.name': hostname(),
    'process.pid': process.pid,
    ...settings.resource,
    'service.name': config.get(options.tracingService) ?? settings.resource['service.name'] ?? service,
  };
  return new Tracer(
    clock,
    random.fork('tracing'),
    new TraceSampler(config.get(options.tracingSampler), config.get(options.tracingShare)),
    new SpanSender({ ...settings, resource, clock, random: random.fork('trace retries'), report }),
  );
}
