import { startDatanode, systemPlatform } from '@rfs/datanode/node';
import { startDaemonWithFlight } from '@rfs/flight/listener';
import type { Command } from '../contract/index.js';
import {
  createSystemRuntime,
  DATANODE_COMMAND_SPEC,
  explainStartFailure,
  loadDaemonConfig,
  runInForeground,
} from '../daemon/index.js';

const TABLE = DATANODE_COMMAND_SPEC.table;
/** libuv's default thread pool size, which applies if bin/rfs.js has not started this process. */
const USUAL_THREADS = 4;

/** `rfs datanode`: runs one datanode in the foreground. */
export const datanodeCommand: Command = {
  async run(args, context) {
    const configured = await loadDaemonConfig(DATANODE_COMMAND_SPEC, args, context);
    if (typeof configured === 'number') return configured;
    const { config, reread } = configured;
    const env = await createSystemRuntime(config, 'datanode', context.features);
    const threads = Number(context.environment.UV_THREADPOOL_SIZE ?? USUAL_THREADS);
    const code = await runInForeground(
      (end) =>
        startDaemonWithFlight(config, env.log, (flight) =>
          startDatanode(config, { ...env, platform: systemPlatform, reread, threads, shutDown: end, flight }),
        ),
      (error) => `rfs datanode: ${explainStartFailure(error, TABLE, config)}`,
      env.clock,
      context.terminal,
    );
    await env.tracer?.close();
    env.flush();
    env.endIfHeld();
    return code;
  },
};
