import { startKms } from '@rfs/kms/server';
import type { Command } from '../contract/index.js';
import { configure, KMS, reasonOf, runInForeground, systemEnv } from '../daemon/index.js';

/** `rfs kms`: runs the key management server in the foreground. */
export const kms: Command = {
  async run(args, context) {
    const configured = await configure(KMS, args, context);
    if (typeof configured === 'number') return configured;
    const { config } = configured;
    const env = await systemEnv(config, 'kms', context.features);
    const explain = (error: unknown): string => `rfs kms: ${reasonOf(error, KMS.table, config)}`;
    const code = await runInForeground(() => startKms(config, env), explain, env.clock, context.terminal);
    await env.tracer?.close();
    env.flush();
    return code;
  },
};
