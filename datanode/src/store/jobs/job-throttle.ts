import type { BandwidthThrottler } from '@rfs/base/env';

/** The rate limit and the abort signal of a job. */
export interface JobThrottle {
  readonly throttle?: BandwidthThrottler | undefined;
  /** The job fails soon after this is aborted. */
  readonly signal?: AbortSignal | undefined;
}

/** Waits until the job may read `bytes`. Throws when it is aborted. */
export async function waitForJobThrottle({ throttle, signal }: JobThrottle, bytes: number): Promise<void> {
  await throttle?.wait(bytes, signal);
  signal?.throwIfAborted();
}
