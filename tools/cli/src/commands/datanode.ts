import { startDatanode } from '@rfs/datanode/node';
import { withFlight } from '@rfs/flight/listener';
import type { Command } from '../contract/index.js';
import { configure, DATANODE, reasonOf, runInForeground, systemEnv } from '../daemon/index.js';

const TABLE = DATANODE.table;
/** libuv's default thread pool size, which applies if bin/rfs.js has not started this process. */
const USUAL_THREADS = 4;

/** `rfs datanode`: runs one datanode in the foreground. */
export const datanode: Command = {
  async run(args, context) {
    const configured = await configure(DATANODE, args, context);
    if (typeof configured === 'number') return configured;
    const { config, reread } = configured;
    const env = await systemEnv(config, 'datanode', context.features);
    const threads = Number(context.environment.UV_THREADPOOL_SIZE ?? USUAL_THREADS);
    const code = await runInForeground(
      (end) =>
        withFlight(config, env.log, (flight) =>
          startDatanode(config, { ...env, reread, threads, shutDown: end, flight }),
        ),
      (error) => `rfs datanode: ${reasonOf(error, TABLE, config)}`,
      env.clock,
      context.terminal,
    );
    await env.tracer?.close();
    env.flush();
    env.endIfHeld();
    return code;
  },
};
