import { compactJson, type JmxObject } from '@rfs/base/jmx';
import type { ClientMethod } from '@rfs/protocol/service';
import type { TopCallsReport } from '../../admin/index.js';
import { callTraitsOf } from '../../routing/index.js';

/** The defaults of dfs.namenode.top.windows.minutes and dfs.namenode.top.num.users. */
const WINDOWS_MINUTES = [1, 5, 25];
const USERS = 10;
/** TopConf.ALL_CMDS */
const ALL = '*';

/** The calls of the last minutes at all namenodes. */
export type TopCallsReportReader = (minutes: number) => Promise<TopCallsReport>;

/** The attribute TopUserOpCounts (FSNamesystem.getTopUserOpCounts). */
export async function topUserOpCounts(read: TopCallsReportReader, nowMs: number): Promise<string> {
  const windowOf = async (minutes: number) => ({ ops: opsOf(await read(minutes)), windowLenMs: minutes * 60_000 });
  const timestamp = new Date(nowMs).toISOString().replace(/\.\d+Z$/, '+0000');
  return compactJson({ timestamp, windows: await Promise.all(WINDOWS_MINUTES.map(windowOf)) });
}

function opsOf({ users }: TopCallsReport): JmxObject[] {
  const byOp = new Map<string, Map<string, number>>();
  for (const { name: user, operations } of users) {
    for (const { name, count } of operations) {
      for (const op of [ALL, auditedName(name)]) {
        const counts = byOp.get(op) ?? new Map<string, number>();
        byOp.set(op, counts.set(user, (counts.get(user) ?? 0) + count));
      }
    }
  }
  return [...byOp].map(([opType, counts]) => {
    const all = [...counts].map(([user, count]) => ({ user, count })).sort((a, b) => b.count - a.count);
    return { opType, topUsers: all.slice(0, USERS), totalCount: all.reduce((sum, { count }) => sum + count, 0) };
  });
}

/** HDFS counts its audit events, so an operation has the name from the audit log, such as listStatus. */
function auditedName(method: string): string {
  // A newer namenode may report a method that this one does not have.
  const audit = callTraitsOf(method as ClientMethod)?.audit ?? 'NONE';
  return audit !== 'NONE' && typeof audit.command === 'string' ? audit.command : method;
}
