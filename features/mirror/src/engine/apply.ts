import { type Clock, pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { isPathWithin } from '@rfs/base/text';
import type { FileStatus } from '@rfs/client/dfs';
import { refusalError } from '@rfs/protocol/exceptions';
import { setAttributes } from './attributes.js';
import type { ClusterDirectory } from './cluster-directory.js';
import { copyRange } from './content.js';
import { isPathIncludedInMirror, STAGING_DIRECTORY } from './paths.js';
import type { StagedAppend, SyncPlan, SyncStep } from './plan.js';
import { ForeignWriteError, MirrorRefused, OVERWRITE_ADVICE } from './refusal.js';
import { createStagingDirectory } from './staging.js';
import type { ConcurrentTreeWorkers } from './workers.js';

/** Datanodes recover the file of a killed mirror within a few heartbeats. */
const RECOVERY_TIMEOUT_MS = 60_000;
const RECOVERY_POLL_MS = 500;

interface ApplyDeps {
  readonly target: ClusterDirectory;
  readonly workers: ConcurrentTreeWorkers;
  readonly clock: Clock;
  /** Throws if another mirror has taken over. */
  readonly checkLock: () => Promise<void>;
}

/** Executes or resumes a plan, and removes the staging directory. It needs only the target cluster. */
export async function applyPlan(plan: SyncPlan, deps: ApplyDeps): Promise<void> {
  const { target, workers } = deps;
  await createStagingDirectory(target);
  const lost: string[] = [];
  for (const batch of plan) {
    await deps.checkLock();
    await workers.each(batch, async (step) => {
      const to = step.op === 'rename' && isPathIncludedInMirror(step.to) ? step.to : undefined;
      if (to !== undefined && lost.some((directory) => isPathWithin(to, directory))) return;
      const status = await target.status(step.path);
      if (status?.fileId === step.id) await applyStep(step, status, deps);
      else if (to !== undefined && (await target.status(to))?.fileId !== step.id) lost.push(to);
    });
  }
  await target.client.delete(target.absolute(STAGING_DIRECTORY), true);
  // Throw only after the other steps have run, so that a promotion gets all remaining data.
  if (lost.length > 0)
    throw new ForeignWriteError(
      `Another client removed the data staged for ${target.absolute(lost[0]!)}. ${OVERWRITE_ADVICE}`,
    );
}

async function applyStep(step: SyncStep, status: FileStatus, deps: ApplyDeps): Promise<void> {
  const { target } = deps;
  const { client } = target;
  if (step.op === 'delete') await client.delete(status.path, true);
  else if (step.op === 'rename') await rename(status.path, step.to, target);
  else {
    if (step.tail !== undefined) await appendTail(step.path, step.tail, deps);
    await setAttributes(client, step.tail === undefined ? status : await target.existing(step.path), step.attributes);
  }
}

async function rename(from: string, to: string, target: ClusterDirectory): Promise<void> {
  try {
    await target.client.rename2(from, target.absolute(to));
  } catch (error) {
    if (!(error instanceof FailureError) || error.failure.code !== 'FileAlreadyExistsException') throw error;
    throw new MirrorRefused(
      `Another client created ${target.absolute(to)} during a round. Move it out of ${target.uri}, and try again`,
    );
  }
}

/** Appends staged bytes to a file, resuming an interrupted attempt. */
async function appendTail(path: string, tail: StagedAppend, { target, clock }: ApplyDeps): Promise<void> {
  const { client } = target;
  const file = target.absolute(path);
  const untilMs = clock.monotonicMs() + RECOVERY_TIMEOUT_MS;
  // Another call of recoverLease would begin the recovery again.
  for (let isClosed = await client.recoverLease(file); !isClosed; isClosed = await client.isFileClosed(file)) {
    if (clock.monotonicMs() > untilMs) throw refusalError('IOException', `The lease of ${file} is not recovered yet`);
    await pause(clock, RECOVERY_POLL_MS);
  }
  const lengthBytes = (await target.status(path))?.lengthBytes ?? 0;
  if (lengthBytes === tail.toBytes) return;
  if (lengthBytes < tail.fromBytes || lengthBytes > tail.toBytes) {
    const text = `${file} has ${lengthBytes} bytes, but ${tail.fromBytes} to ${tail.toBytes} were expected. Another client has changed it`;
    throw new MirrorRefused(`${text}. ${OVERWRITE_ADVICE}`);
  }
  const range = {
    client,
    path: target.absolute(tail.path),
    fromBytes: lengthBytes - tail.fromBytes,
    toBytes: tail.toBytes - tail.fromBytes,
  };
  await copyRange(range, await client.append(file, { syncBlocks: true }), async () => {});
}
