import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientOptions, loadConfig } from '../config/index.js';
import { readExporterSettings } from './exporter-settings.js';

const ENDPOINT = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://collector:4318' };

function read(environment: Record<string, string>, properties: Record<string, string> = {}) {
  const ignored: string[] = [];
  const settings = readExporterSettings(loadConfig(clientOptions, { environment, properties }), (name) =>
    ignored.push(name),
  );
  return settings && { ...settings, url: settings.url.href, ignored };
}

test('the general endpoint gets the path of traces, and the endpoint for traces is used as it is', () => {
  for (const base of ['http://c/mine', 'http://c/mine/'])
    assert.equal(read({ OTEL_EXPORTER_OTLP_ENDPOINT: base })?.url, 'http://c/mine/v1/traces');
  const own = { OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'https://c' };
  assert.deepEqual([read(own)?.url, read({ ...ENDPOINT, ...own })?.url], ['https://c/', 'https://c/']);
  assert.equal(read(own, { 'rfs.tracing.endpoint': 'http://d' })?.url, 'http://d/v1/traces');
  assert.equal(read({ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: '' }), undefined);
  assert.throws(() => read({ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'c:4317' }), /TRACES_ENDPOINT.*http:/);
});

test('the environment can switch tracing off', () => {
  assert.equal(read({ ...ENDPOINT, OTEL_SDK_DISABLED: 'True' }), undefined);
  assert.equal(read({ ...ENDPOINT, OTEL_TRACES_EXPORTER: 'none' }), undefined);
  assert.notEqual(read({ ...ENDPOINT, OTEL_SDK_DISABLED: '1' }), undefined);
});

test('the variables for traces take precedence over the general ones', () => {
  const general = { ...ENDPOINT, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc', OTEL_EXPORTER_OTLP_HEADERS: 'a=1' };
  const found = read({
    ...general,
    OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'http/json',
    OTEL_EXPORTER_OTLP_TRACES_HEADERS: 'Authorization=Basic%20YQ==, b = 2,',
  });
  assert.deepEqual(
    [found?.isJson, found?.headers, found?.ignored],
    [true, { authorization: 'Basic YQ==', b: '2' }, []],
  );
});

test('a variable that cannot be used is named and ignored', () => {
  for (const text of ['a', 'a=%', '=1', 'a=1%0Ab']) {
    const found = read({ ...ENDPOINT, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc', OTEL_EXPORTER_OTLP_HEADERS: text });
    assert.deepEqual(
      [found?.isJson, found?.headers, found?.ignored],
      [false, {}, ['OTEL_EXPORTER_OTLP_PROTOCOL', 'OTEL_EXPORTER_OTLP_HEADERS']],
    );
  }
});
