import { channel } from 'node:diagnostics_channel';

/**
 * Notifies bin/rfs.js that a long-running program has started. The launcher then caches the compiled code for the next
 * start, and changes V8 settings.
 */
export function notifyLauncherOfStart(): void {
  channel('rfs.started').publish(undefined);
}
