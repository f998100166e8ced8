// Only datanodes know which replicas are compressed, and an export runs without them. So each namenode records their reports.

import { join } from 'node:path';
import { readPrivateText, writePrivateFile } from '@rfs/base/disk';
import { PeriodicTask } from '@rfs/base/env';
import type { FeatureStartContext } from '@rfs/namenode/node';

/** In a name directory: one line for each datanode with compressed replicas, with its UUID and its address. */
const FILE = 'compressed-replicas';
const INTERVAL_MS = 3000;

/** The datanodes that had compressed replicas when this namenode last heard from them: their addresses by UUID. */
export function datanodesWithCompressedReplicas(directory: string): Map<string, string> {
  const lines = readPrivateText(join(directory, FILE))?.split('\n') ?? [];
  return new Map(lines.filter((line) => line !== '').map((line) => line.split(' ') as [string, string]));
}

/** Keeps the record up to date until the namenode stops. A datanode that is down keeps its entry. */
export function trackCompressedReplicas({ env, blocks, state, lifecycle }: FeatureStartContext): void {
  const known = datanodesWithCompressedReplicas(state.directories()[0] as string);
  const text = (): string => Array.from(known, ([uuid, name]) => `${uuid} ${name}\n`).join('');
  let saved = text();
  const update = (): void => {
    for (const datanode of blocks.datanodes.all()) {
      const { uuid, name, adminState, compressionSavedBytes } = datanode;
      const hasReported = datanode.alive && datanode.heartbeatSinceRegistration;
      if (adminState === 'DECOMMISSIONED' || (hasReported && compressionSavedBytes === 0)) known.delete(uuid);
      else if (hasReported) known.set(uuid, name);
    }
    if (text() === saved) return;
    try {
      for (const directory of state.directories()) writePrivateFile(join(directory, FILE), text());
      saved = text();
    } catch (error) {
      env.log.warn('could not record the datanodes with compressed replicas; an export may overlook them', { error });
    }
  };
  const updates = new PeriodicTask(env.clock, INTERVAL_MS, update).start();
  lifecycle.add('record of compressed replicas', () => {
    updates.stop();
    update();
  });
}
