import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcessMonitor } from '../metrics/index.js';
import { VirtualClock } from '../system/index.js';
import { createProcessJmxBeans, serveJmx } from './index.js';

const clock = new VirtualClock();
const SERVER = {
  service: 'DataNode',
  hostName: 'here',
  nowMs: () => 1_700_000_000_000,
  activity: new ProcessMonitor(clock),
};
const request = async (qry: string) =>
  JSON.parse(await serveJmx(createProcessJmxBeans(SERVER), undefined, { qry })).beans[0];

test('monitoring tools find the uptime, the memory and the threads of the process where a Java daemon has them', async () => {
  const runtime = await request('java.lang:type=Runtime');
  assert.equal(runtime.Name, `${process.pid}@here`);
  assert.ok(runtime.Uptime > 0 && runtime.Uptime < 3_600_000, 'in ms');
  assert.equal(runtime.StartTime + runtime.Uptime, SERVER.nowMs());
  const { HeapMemoryUsage, NonHeapMemoryUsage } = await request('java.lang:type=Memory');
  const { used, committed, max } = HeapMemoryUsage;
  assert.deepEqual([HeapMemoryUsage.init, NonHeapMemoryUsage.init, NonHeapMemoryUsage.max], [-1, -1, -1]);
  assert.ok(0 < used && used <= committed && committed <= max);
  const jvm = await request('Hadoop:service=DataNode,name=JvmMetrics');
  assert.ok(Math.abs(jvm.MemHeapUsedM - used / 2 ** 20) < 10, 'in MiB');
  const system = await request('java.lang:type=OperatingSystem');
  assert.ok(system.ProcessCpuTime > 1_000_000, 'in ns');
  assert.ok(0 < system.OpenFileDescriptorCount && system.OpenFileDescriptorCount < system.MaxFileDescriptorCount);
  assert.ok((await request('java.lang:type=Threading')).ThreadCount > 1);
});

test('garbage collections and the load of the cores are measured', async () => {
  const collected = async () => (await request('java.lang:type=GarbageCollector,name=Scavenge')).CollectionCount;
  const before = await collected();
  while ((await collected()) === before) {
    assert.equal(Array.from({ length: 100_000 }, (_, at) => ({ at })).length, 100_000);
    await new Promise(setImmediate);
  }
  assert.ok((await request('Hadoop:service=DataNode,name=JvmMetrics')).GcCount > before);
  const { SystemCpuLoad, ProcessCpuLoad } = await request('java.lang:type=OperatingSystem');
  for (const load of [SystemCpuLoad, ProcessCpuLoad]) assert.ok(0 < load && load < 1.1, String(load));
});
