import { type Config, ConfigError, tracingOptions as options, types } from '../config/index.js';

/** Where and how spans are sent. */
export interface ExporterSettings {
  readonly url: URL;
  /** False for protobuf, which is the only encoding of some collectors. */
  readonly isJson: boolean;
  /** With names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** Describes this process, in addition to what rfs knows. */
  readonly resource: Readonly<Record<string, string>>;
}

const TRACES_ENDPOINT = 'OTEL_EXPORTER_OTLP_TRACES_ENDPOINT';
const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;
const HEADER_VALUE = /^[\t -~]*$/;

/**
 * Reads the settings and OpenTelemetry's environment variables (its specification: "OpenTelemetry Protocol Exporter" and
 * "Environment Variable Specification"). Returns undefined if tracing is off. Throws ConfigError for a bad endpoint.
 * @param ignore is told of each other variable that cannot be used. It may be meant for other programs, so it is no error
 */
export function readExporterSettings(
  config: Config,
  ignore: (variable: string, expected: string) => void,
): ExporterSettings | undefined {
  const wordOf = (name: string): string | undefined => config.variable(name)?.trim().toLowerCase();
  const ofTraces = (suffix: string): string =>
    `OTEL_EXPORTER_OTLP_${config.variable(`OTEL_EXPORTER_OTLP_TRACES_${suffix}`) ? 'TRACES_' : ''}${suffix}`;
  const pairsOf = (name: string, isValid: (pair: Pair) => boolean): Pair[] => {
    const pairs = parsePairs(config.variable(name) ?? '');
    if (pairs?.every(isValid)) return pairs;
    ignore(name, 'key=value,key=value, with percent-encoded values');
    return [];
  };

  if (wordOf('OTEL_SDK_DISABLED') === 'true' || wordOf('OTEL_TRACES_EXPORTER') === 'none') return undefined;
  const url = tracesUrl(config);
  if (url === undefined) return undefined;
  const protocol = wordOf(ofTraces('PROTOCOL')) ?? 'http/protobuf';
  if (!/^http\/(protobuf|json)$/.test(protocol)) ignore(ofTraces('PROTOCOL'), 'http/protobuf or http/json');
  const headers = pairsOf(ofTraces('HEADERS'), ([name, value]) => HEADER_NAME.test(name) && HEADER_VALUE.test(value));
  return {
    url,
    isJson: protocol === 'http/json',
    headers: Object.fromEntries(headers.map(([name, value]) => [name.toLowerCase(), value])),
    resource: Object.fromEntries(pairsOf('OTEL_RESOURCE_ATTRIBUTES', ([key]) => key !== '')),
  };
}

/** The endpoint for traces is used as it is. The general one is followed by the path for traces. */
function tracesUrl(config: Config): URL | undefined {
  const value = config.variable(TRACES_ENDPOINT);
  if (value !== undefined && !config.sourceOf(options.tracingEndpoint).startsWith('-D')) {
    const { parse, expects } = types.urlSetting();
    const url = parse(value);
    if (url === undefined)
      throw ConfigError.ofSource(`environment variable ${TRACES_ENDPOINT}`, `${expects} is expected`);
    return url;
  }
  const endpoint = config.get(options.tracingEndpoint);
  if (endpoint === undefined) return undefined;
  const url = new URL(endpoint);
  url.pathname = `${url.pathname.replace(/\/$/, '')}/v1/traces`;
  return url;
}

type Pair = readonly [key: string, value: string];

/** Parses `key=value,key=value`. Undefined if the text is malformed. */
function parsePairs(text: string): Pair[] | undefined {
  const members = text.split(',').filter((member) => member.trim() !== '');
  if (!members.every((member) => member.includes('='))) return undefined;
  const decode = (part: string): string => decodeURIComponent(part.trim());
  try {
    return members.map((member) => {
      const at = member.indexOf('=');
      return [decode(member.slice(0, at)), decode(member.slice(at + 1))];
    });
  } catch {
    // A percent sign does not begin a UTF-8 sequence.
    return undefined;
  }
}
