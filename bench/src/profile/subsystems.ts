import type { Profiler } from 'node:inspector';
import { median } from '../report/index.js';
import { SourceModules } from './source-modules.js';

const KERNEL = 'kernel, sockets, event loop';
const REST = 'the rest';
/** A module belongs to the subsystem of the first pattern that matches. Any other module is charged to its caller. */
const MODULE_PATTERNS: Readonly<Record<string, RegExp>> = {
  [KERNEL]:
    /^node:(net|_?tls|internal\/(stream|timers|process\/task_queues))|^\(program\)|^common\/protocol\/rpc\/rpc-socket/,
  'handlers, placement, responses':
    /^namenode\/(clients|endpoints\/rpc|blocks\/(placement|queries)|namespace\/reads)\/|^common\/protocol\/tokens\//,
  store: /^namenode\/store\/|^node_modules\/lmdb\//,
  'operations in `apply`':
    /^namenode\/namespace\/(ops|batch|log|commands|change-feed|retry-cache)\/|^namenode\/namespace\/[^/]+$/,
  'block map, reports': /^namenode\/(blocks|datanodes)\//,
  'call path, hedging, forwarding': /^namenode\/(routing|runtime|workers|federation|node\/services)\//,
  'Raft and journal': /^namenode\/consensus\//,
  'RPC framing and decoding': /^common\/protocol\/(rpc|service)\//,
  [REST]: /^namenode\/(active|admin|endpoints)\/|^\(garbage collector\)/,
};

/** The subsystems of a namenode, in the order of the table. */
export const SUBSYSTEMS: readonly string[] = Object.keys(MODULE_PATTERNS);

/** The time of one function by itself, in one subsystem. */
export interface FunctionCost {
  readonly subsystem: string;
  /** The function's name and its module. */
  readonly name: string;
  readonly us: number;
}

/**
 * Groups a V8 CPU profile of a namenode's thread by subsystem and function, with the most expensive first. Each sample counts as one
 * usual interval, because a longer interval means that the thread was not running.
 * @param threadUs the CPU time of the thread according to the kernel, to which the result then adds up. V8 counts the event loop's own
 *   system calls (`epoll_wait`, `read`) as idle time, so without this figure they are missing
 */
export function groupBySubsystem(profile: Profiler.Profile, threadUs?: number): FunctionCost[] {
  const intervalUs = median(profile.timeDeltas ?? []);
  const nodes = new Map(profile.nodes.map((node) => [node.id, node]));
  const modules = new SourceModules();
  const costs = new Map<string, FunctionCost>();
  const add = (subsystem: string, name: string, us: number): void => {
    const key = `${subsystem}\n${name}`;
    if (us > 0) costs.set(key, { subsystem, name, us: us + (costs.get(key)?.us ?? 0) });
  };
  const visit = ({ callFrame, hitCount = 0, children = [] }: Profiler.ProfileNode, callerSubsystem: string): void => {
    if (callFrame.functionName === '(idle)') return;
    const module = modules.moduleOf(callFrame);
    const subsystem = SUBSYSTEMS.find((name) => MODULE_PATTERNS[name]!.test(module || callFrame.functionName));
    add(
      subsystem ?? callerSubsystem,
      `${callFrame.functionName || '(anonymous)'} ${module}`.trim(),
      hitCount * intervalUs,
    );
    for (const child of children) visit(nodes.get(child)!, subsystem ?? callerSubsystem);
  };
  visit(profile.nodes[0]!, REST);

  const sampledUs = totalUs([...costs.values()]);
  const measuredUs = threadUs ?? sampledUs;
  add(KERNEL, '(system calls of the event loop)', measuredUs - sampledUs);
  const scale = Math.min(1, measuredUs / sampledUs);
  return Array.from(costs.values(), (cost) => ({ ...cost, us: cost.us * scale })).sort((a, b) => b.us - a.us);
}

/** The sum of some costs, in µs. */
export function totalUs(costs: readonly FunctionCost[]): number {
  return costs.reduce((sum, { us }) => sum + us, 0);
}
