import { defineOption, defineOptionalOption } from '../option.js';
import { decimalSetting, enumSetting, stringSetting, urlSetting } from '../option-types.js';

/**
 * Settings of traces. The environment variables are those of OpenTelemetry, so that rfs works like other programs that
 * send traces.
 */
export const tracingOptions = {
  tracingEndpoint: defineOptionalOption({
    key: 'rfs.tracing.endpoint',
    type: urlSetting(),
    help: 'The OpenTelemetry collector that receives traces (OTLP over HTTP, usually port 4318). If unset, tracing is disabled.',
    variable: 'OTEL_EXPORTER_OTLP_ENDPOINT',
  }),
  tracingService: defineOptionalOption({
    key: 'rfs.tracing.service',
    type: stringSetting(),
    help: 'The name of this process in traces; by default rfs-namenode, rfs-datanode or rfs-client.',
    variable: 'OTEL_SERVICE_NAME',
  }),
  tracingSampler: defineOption({
    key: 'rfs.tracing.sampler',
    type: enumSetting(
      'always_on',
      'always_off',
      'traceidratio',
      'parentbased_always_on',
      'parentbased_always_off',
      'parentbased_traceidratio',
    ),
    default: 'parentbased_always_on',
    help: "The trace sampler. With parentbased, the caller's sampling decision applies if the caller sends a trace context.",
    variable: 'OTEL_TRACES_SAMPLER',
  }),
  tracingShare: defineOption({
    key: 'rfs.tracing.sampler.arg',
    type: decimalSetting(0, 1),
    default: '1',
    help: 'Fraction of calls that traceidratio samples: 0.01 is one in a hundred.',
    variable: 'OTEL_TRACES_SAMPLER_ARG',
  }),
};
