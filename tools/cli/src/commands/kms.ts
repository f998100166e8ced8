import { startKms } from '@rfs/kms/server';
import type { Command } from '../contract/index.js';
import {
  createSystemRuntime,
  explainStartFailure,
  KMS_COMMAND_SPEC,
  loadDaemonConfig,
  runInForeground,
} from '../daemon/index.js';

/** `rfs kms`: runs the key management server in the foreground. */
export const kmsCommand: Command = {
  async run(args, context) {
    const configured = await loadDaemonConfig(KMS_COMMAND_SPEC, args, context);
    if (typeof configured === 'number') return configured;
    const { config } = configured;
    const env = await createSystemRuntime(config, 'kms', context.features);
    const explain = (error: unknown): string =>
      `rfs kms: ${explainStartFailure(error, KMS_COMMAND_SPEC.table, config)}`;
    const code = await runInForeground(() => startKms(config, env), explain, env.clock, context.terminal);
    await env.tracer?.close();
    env.flush();
    return code;
  },
};
