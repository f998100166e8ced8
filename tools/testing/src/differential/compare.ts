import type { ComparedNamenode } from './compared-namenode.js';
import { findIntendedDifference } from './intended-differences.js';
import { type DifferentialCall, SUPERUSER_PLACEHOLDER } from './steps.js';

/** Two answers to the same call, the last one of `steps`. */
export interface ResponseDifference {
  readonly steps: readonly DifferentialCall[];
  readonly here: string;
  readonly there: string;
  /** Identifies a difference: the call and the two answers, without the user, names and numbers. */
  readonly kind: string;
}

const NAMES = /@[^\s,"'`]*|\b(ann|bob|root|staff|[abcxy]|s[12])\b|\d+/g;

function kindOf(step: DifferentialCall, here: string, there: string): string {
  return `${step.name} ${here.replace(NAMES, '_')} ${there.replace(NAMES, '_')}`;
}

const isRefusal = (answer: string): boolean => /^\w+: /.test(answer);

const everybody = { perm: 0o777 };
const BEGIN: readonly DifferentialCall[] = [
  { user: SUPERUSER_PLACEHOLDER, name: 'mkdirs', request: { src: '@', masked: everybody, createParent: true } },
  { user: SUPERUSER_PLACEHOLDER, name: 'setPermission', request: { src: '@', permission: everybody } },
];

/** Makes the same calls to two namenodes, each time in a new directory. */
export class DifferentialTester {
  private readonly ours: ComparedNamenode;
  private readonly theirs: ComparedNamenode;
  /** The beginning of the directories’ names. */
  private readonly prefix: string;
  private directories = 0;

  constructor(ours: ComparedNamenode, theirs: ComparedNamenode, prefix: string) {
    this.ours = ours;
    this.theirs = theirs;
    this.prefix = prefix;
  }

  /**
   * Returns the first difference for whose kind `wanted` returns true. Stops at any other difference that may have
   * changed only one of the two trees, because all later answers would differ too.
   */
  async find(
    steps: readonly DifferentialCall[],
    wanted: (kind: string) => boolean,
  ): Promise<ResponseDifference | undefined> {
    const root = `${this.prefix}-${this.directories++}`;
    for (const step of BEGIN) await this.callBoth(step, root);
    for (const [at, step] of steps.entries()) {
      const [here, there] = await this.callBoth(step, root);
      const apart = findIntendedDifference(step, here, there);
      if (apart?.treesDiffer) return undefined;
      if (apart !== undefined || here === there) continue;
      const kind = kindOf(step, here, there);
      if (wanted(kind)) return { steps: steps.slice(0, at + 1), here, there, kind };
      if (!(isRefusal(here) && isRefusal(there))) return undefined;
    }
    return undefined;
  }

  /**
   * Finds a short list of steps that still shows the same difference. It leaves out large parts first, then smaller
   * ones.
   */
  async shrink(difference: ResponseDifference): Promise<ResponseDifference> {
    let least = difference;
    for (let size = least.steps.length >> 1; size > 0; size >>= 1) {
      for (let at = least.steps.length - 1 - size; at > -size; at -= size) {
        const steps = least.steps.filter((_, i) => i < at || i >= at + size || i === least.steps.length - 1);
        least = (await this.find(steps, (kind) => kind === difference.kind)) ?? least;
      }
    }
    return least;
  }

  private callBoth(step: DifferentialCall, root: string): Promise<[string, string]> {
    return Promise.all([this.ours.answer(step, root), this.theirs.answer(step, root)]);
  }
}

/** A difference as text: the calls, and the two answers to the last one. */
export function formatResponseDifference({ steps, here, there }: ResponseDifference): string {
  const stepLines = steps.map(
    ({ user, name, request }) => `  ${user || 'superuser'} ${name} ${JSON.stringify(request)}\n`,
  );
  return `${stepLines.join('')}    got    ${here}\n    wanted ${there}\n`;
}
