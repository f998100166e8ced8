import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { ProcessCluster, runRfsInProcess } from './cluster/index.js';

const REFUSE_ADDON = `const { dlopen } = process;
process.dlopen = (module, file, ...rest) => {
  if (file.includes('/common/base/native/')) throw new Error('refused by the test');
  return dlopen(module, file, ...rest);
};`;

test('without the native addon, a cluster works, and the log, a metric and the doctor report it', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-without-addon-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const [hook, source, copy] = ['hook.cjs', 'source', 'copy'].map((name) => join(directory, name));
  writeFileSync(hook!, REFUSE_ADDON);
  process.env.NODE_OPTIONS = `--require ${hook}`;
  const cluster = await ProcessCluster.start('--datanodes', '2', '--no-flight');
  t.after(() => cluster.stop());
  const { conf, datanodes } = cluster.description;
  const rfs = (...words: string[]) => runRfsInProcess(words, { HADOOP_CONF_DIR: conf });

  const data = Buffer.from(seededRandom(1).bytes(3_000_001));
  writeFileSync(source!, data);
  assert.equal((await rfs('fs', '-put', source!, '/file')).code, 0);
  assert.equal((await rfs('fs', '-get', '/file', copy!)).code, 0);
  assert.ok(readFileSync(copy!).equals(data));

  const log = readFileSync(join(dirname(conf), 'logs/datanode1.log'), 'utf8');
  assert.equal(log.match(/"level":"warn".*"reason":.*the native addon is not loaded/g)?.length, 1, log);
  const metrics = await (await fetch(`http://${datanodes[0]!.http}/metrics`)).text();
  assert.match(metrics, /^rfs_native_addon_loaded 0$/m);
  assert.match((await rfs('doctor')).out, /^advice +The native addon is not loaded on 2 of 2 checked datanodes/m);
});
