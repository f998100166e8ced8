import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { RECOMMENDED_CLIENT_PROPERTIES } from './plan.js';

const SETTING =
  /((?:ipc\.client|hadoop\.caller|dfs\.client\.(?:(?:block\.)?write|failover\.random))\.[\w.-]+)(?:<\/name><value>|" ")(\w+)/g;

test('the guide, the tutorial, the containers and the chart have the client settings of rfs up', () => {
  for (const paths of [
    ['docs/use/clients.md'],
    ['docs/start/three-machines.md'],
    ['docker/conf/core-site.xml', 'docker/conf/hdfs-site.xml'],
    ['docker/helm/templates/_settings.tpl'],
  ]) {
    const text = paths.map((path) => readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8')).join();
    const found = Object.fromEntries([...text.matchAll(SETTING)].map(([, key, value]) => [key, value]));
    assert.deepEqual(found, RECOMMENDED_CLIENT_PROPERTIES, paths.join());
  }
});
