import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadConfig, namenodeOptions } from '@rfs/base/config';
import { FEATURES } from '@rfs/main/program';
import { checkFeatureSettings, missingFeatureRouteRefusal } from '@rfs/namenode/node';

const configWith = (key: string) =>
  loadConfig(namenodeOptions, { properties: { [key]: 'true' }, system: { 'user.name': 'rfs' } });

test('a build without a feature refuses its settings and routes by name', async () => {
  for (const { namenode, settings = {} } of FEATURES) {
    const feature = await namenode?.();
    if (feature === undefined) continue;
    const refusal = new RegExp(`needs the feature "${feature.name}"`);
    for (const { key } of Object.values(settings).filter(({ key }) => key.startsWith('rfs.'))) {
      assert.throws(() => checkFeatureSettings(configWith(key), []), refusal, key);
      checkFeatureSettings(configWith(key), [feature]);
    }
    const paths = Object.values(feature.routeAccess ?? {}).flatMap((routes) => routes.split(/\s+/));
    for (const path of paths.filter((each) => each !== '/*')) {
      assert.match(missingFeatureRouteRefusal(path, [])?.message ?? path, refusal);
      assert.equal(missingFeatureRouteRefusal(path, [feature]), undefined);
    }
  }
});

test('a spare namenode does not start in a build without the controller', () => {
  assert.throws(() => checkFeatureSettings(configWith(namenodeOptions.isSpare.key), []), /"controller"/);
});
