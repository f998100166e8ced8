import { arch, availableParallelism, freemem, loadavg, platform, release, totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { javaDouble, javaFloat } from '../java-text/index.js';
import {
  countOpenDescriptors,
  countProcessThreads,
  type GcPauseStats,
  maxOpenDescriptors,
  type ProcessMonitor,
} from '../metrics/index.js';
import { type Bean, makeBean } from './query.js';
import { UNKNOWN_JMX_NUMBER, unknownJmxAttributes } from './unknown.js';

const MIB = 1024 ** 2;
const MS_PER_SECOND = 1000;
const NS_PER_MICROSECOND = 1000;

/** What the beans about the process need to know. */
export interface ProcessBeanSource {
  /** The service in the names of Hadoop's beans, for example NameNode. */
  readonly service: string;
  readonly hostName: string;
  /** Wall clock, ms since the epoch. */
  readonly nowMs: () => number;
  readonly activity: ProcessMonitor;
}

/**
 * The beans about the process. Monitoring tools read the uptime and the memory of every daemon there. The names are
 * those of a Java process. The heap is that of JavaScript, and everything else in memory is "NonHeap". Attributes that
 * make no sense outside of Java are -1 if exporters need them, and otherwise left out.
 */
export function createProcessJmxBeans({
  service,
  hostName,
  nowMs,
  activity,
}: ProcessBeanSource): readonly Bean<unknown>[] {
  const { minor, major } = activity;
  return [
    makeBean('java.lang:type=Runtime', 'sun.management.RuntimeImpl', () => {
      const uptimeMs = Math.round(process.uptime() * MS_PER_SECOND);
      return {
        Name: `${process.pid}@${hostName}`,
        VmName: 'Node.js',
        VmVersion: process.version,
        Uptime: uptimeMs,
        Pid: process.pid,
        StartTime: nowMs() - uptimeMs,
        ObjectName: 'java.lang:type=Runtime',
      };
    }),
    makeBean('java.lang:type=Memory', 'sun.management.MemoryImpl', () => {
      const { heap, other } = memory();
      return {
        HeapMemoryUsage: { committed: heap.committed, init: UNKNOWN_JMX_NUMBER, max: heap.max, used: heap.used },
        NonHeapMemoryUsage: { committed: other, init: UNKNOWN_JMX_NUMBER, max: UNKNOWN_JMX_NUMBER, used: other },
        ObjectName: 'java.lang:type=Memory',
      };
    }),
    makeBean('java.lang:type=OperatingSystem', 'com.sun.management.internal.OperatingSystemImpl', async () => {
      const { user, system } = process.cpuUsage();
      const load = activity.cpuLoad();
      return {
        OpenFileDescriptorCount: known(await countOpenDescriptors()),
        MaxFileDescriptorCount: known(await maxOpenDescriptors()),
        ProcessCpuTime: (user + system) * NS_PER_MICROSECOND,
        SystemCpuLoad: javaDouble(load.system),
        ProcessCpuLoad: javaDouble(load.process),
        FreePhysicalMemorySize: freemem(),
        TotalPhysicalMemorySize: totalmem(),
        Name: platform() === 'linux' ? 'Linux' : platform(),
        Version: release(),
        AvailableProcessors: availableParallelism(),
        Arch: arch() === 'x64' ? 'amd64' : arch(),
        SystemLoadAverage: javaDouble(loadavg()[0] as number),
        ObjectName: 'java.lang:type=OperatingSystem',
      };
    }),
    makeBean('java.lang:type=Threading', 'com.sun.management.internal.HotSpotThreadImpl', async () => ({
      ThreadCount: known(await countProcessThreads()),
      ObjectName: 'java.lang:type=Threading',
    })),
    collectorBean('Scavenge', minor),
    collectorBean('Mark-Compact', major),
    makeBean(`Hadoop:service=${service},name=JvmMetrics`, 'JvmMetrics', () => {
      const { heap, other } = memory();
      const { pauses } = activity.delay;
      return {
        'tag.Context': 'jvm',
        'tag.ProcessName': service,
        'tag.SessionId': null,
        'tag.Hostname': hostName,
        MemNonHeapUsedM: javaFloat(other / MIB),
        MemNonHeapCommittedM: javaFloat(other / MIB),
        MemHeapUsedM: javaFloat(heap.used / MIB),
        MemHeapCommittedM: javaFloat(heap.committed / MIB),
        MemHeapMaxM: javaFloat(heap.max / MIB),
        MemMaxM: javaFloat(heap.max / MIB),
        GcCount: minor.count + major.count,
        GcTimeMillis: Math.round(minor.totalMs + major.totalMs),
        GcNumWarnThresholdExceeded: pauses.longCount,
        GcNumInfoThresholdExceeded: pauses.count - pauses.longCount,
        GcTotalExtraSleepTime: Math.round(pauses.totalMs),
        ...unknownJmxAttributes(`MemNonHeapMaxM ThreadsNew ThreadsRunnable ThreadsBlocked ThreadsWaiting
          ThreadsTimedWaiting ThreadsTerminated LogFatal LogError LogWarn LogInfo
          GcCountParNew GcTimeMillisParNew GcCountConcurrentMarkSweep GcTimeMillisConcurrentMarkSweep`),
      };
    }),
  ];
}

function collectorBean(name: string, collections: GcPauseStats): Bean<unknown> {
  const objectName = `java.lang:type=GarbageCollector,name=${name}`;
  return makeBean(objectName, 'com.sun.management.internal.GarbageCollectorExtImpl', () => ({
    CollectionCount: collections.count,
    CollectionTime: Math.round(collections.totalMs),
    Name: name,
    ObjectName: objectName,
  }));
}

/** JSON has no NaN. Java returns -1 for values that the system does not report. */
function known(count: number): number {
  return Number.isNaN(count) ? UNKNOWN_JMX_NUMBER : count;
}

/** In bytes. */
function memory(): { heap: { used: number; committed: number; max: number }; other: number } {
  const { rss, heapUsed, heapTotal } = process.memoryUsage();
  const max = getHeapStatistics().heap_size_limit;
  return { heap: { used: heapUsed, committed: heapTotal, max }, other: Math.max(0, rss - heapTotal) };
}
