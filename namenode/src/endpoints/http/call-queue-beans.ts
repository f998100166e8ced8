import { javaDouble } from '@rfs/base/java-text';
import { type Bean, compactJson, type JmxObject, makeBean } from '@rfs/base/jmx';
import { RecentAverage } from '@rfs/base/metrics';
import type { FairCallQueue } from '../../routing/index.js';
import type { NamenodeStatusSnapshot } from './namenode-view.js';

/** The beans of Hadoop's FairCallQueue and DecayRpcScheduler for an RPC port. A volume is a cost in microseconds. */
export function callQueueBeans(queue: FairCallQueue, port: number): Bean<NamenodeStatusSnapshot>[] {
  const ipc = `ipc.${port}`;
  const averages: RecentAverage[] = [];
  const levelsAt = (nowMs: number) => {
    const accounts = queue.accounts();
    return queue.settings.weights.map((_weight, level) => {
      const { calls, waitedMs, ranMs, refused } = queue.countsOf(level);
      averages[level] ??= new RecentAverage();
      const ms = averages[level];
      const responseMs = javaDouble(ms.next(calls, waitedMs + ranMs, nowMs));
      const size = accounts.reduce((sum, account) => sum + (account.level === level ? account.waiting.length : 0), 0);
      return { size, refused, responseMs, completed: ms.recentCount };
    });
  };
  const byLevel = (nowMs: number, attributes: (level: ReturnType<typeof levelsAt>[number], at: number) => JmxObject) =>
    Object.fromEntries(levelsAt(nowMs).flatMap((level, at) => Object.entries(attributes(level, at))));
  const volume = (isPrivileged: boolean, of: 'decayedMs' | 'totalMs'): number =>
    micros(queue.accounts().reduce((sum, each) => sum + (each.isPrivileged === isPrivileged ? each[of] : 0), 0));
  const costliest = () => queue.accounts().sort((a, b) => b.decayedMs - a.decayedMs);

  return [
    makeBean(
      `Hadoop:service=${ipc},name=FairCallQueue`,
      'org.apache.hadoop.ipc.FairCallQueue$MetricsProxy',
      ({ nowMs }) => ({
        QueueSizes: levelsAt(nowMs).map(({ size }) => size),
        OverflowedCalls: levelsAt(nowMs).map(({ refused }) => refused),
        Revision: queue.revision,
      }),
    ),
    makeBean(`Hadoop:service=NameNode,name=${ipc}.FairCallQueue`, `${ipc}.FairCallQueue`, ({ nowMs, hostName }) => ({
      'tag.Context': 'rpc',
      'tag.namespace': ipc,
      'tag.Hostname': hostName,
      ...byLevel(nowMs, ({ size, refused }, at) => ({
        [`FairCallQueueSize_p${at}`]: size,
        [`FairCallQueueOverflowedCalls_p${at}`]: refused,
      })),
    })),
    makeBean(
      `Hadoop:service=${ipc},name=DecayRpcScheduler`,
      'org.apache.hadoop.ipc.DecayRpcScheduler$MetricsProxy',
      ({ nowMs }) => ({
        SchedulingDecisionSummary: compactJson(Object.fromEntries(costliest().map(({ user, level }) => [user, level]))),
        CallVolumeSummary: compactJson(
          Object.fromEntries(costliest().map((each) => [each.user, micros(each.decayedMs)])),
        ),
        UniqueIdentityCount: queue.accounts().length,
        TotalCallVolume: volume(false, 'decayedMs'),
        AverageResponseTime: levelsAt(nowMs).map(({ responseMs }) => responseMs),
        ResponseTimeCountInLastWindow: levelsAt(nowMs).map(({ completed }) => completed),
      }),
    ),
    makeBean(
      `Hadoop:service=NameNode,name=DecayRpcSchedulerMetrics2.${ipc}`,
      `DecayRpcSchedulerMetrics2.${ipc}`,
      ({ nowMs, hostName }) => ({
        'tag.Context': ipc,
        'tag.Hostname': hostName,
        DecayedCallVolume: volume(false, 'decayedMs'),
        CallVolume: volume(false, 'totalMs'),
        ServiceUserDecayedCallVolume: volume(true, 'decayedMs'),
        ServiceUserCallVolume: volume(true, 'totalMs'),
        UniqueCallers: queue.accounts().length,
        ...Object.fromEntries(
          costliest()
            .slice(0, queue.settings.shownUsers)
            .flatMap(({ user, totalMs, level }) => [
              [`Caller(${user}).Volume`, micros(totalMs)],
              [`Caller(${user}).Priority`, level],
            ]),
        ),
        ...byLevel(nowMs, ({ responseMs, completed }, at) => ({
          [`Priority.${at}.AvgResponseTime`]: responseMs,
          [`Priority.${at}.CompletedCallVolume`]: completed,
        })),
      }),
    ),
  ];
}

function micros(ms: number): number {
  return Math.round(ms * 1000);
}
