import { startS3Gateway } from '@rfs/s3/server';
import type { Command } from '../../contract/index.js';
import {
  createSystemRuntime,
  explainStartFailure,
  loadDaemonConfig,
  runInForeground,
  S3_COMMAND_SPEC,
} from '../../daemon/index.js';
import { s3KeyCommand } from './key.js';
import { s3TenantCommand } from './tenant.js';

/** `rfs s3`: runs the S3 gateway in the foreground, or manages its keys and tenants. */
export const s3Command: Command = {
  async run(args, context) {
    if (args[0] === 'key') return s3KeyCommand.run(args.slice(1), context);
    if (args[0] === 'tenant') return s3TenantCommand.run(args.slice(1), context);
    const configured = await loadDaemonConfig(S3_COMMAND_SPEC, args, context);
    if (typeof configured === 'number') return configured;
    const { config } = configured;
    const env = await createSystemRuntime(config, 's3', context.features);
    const explain = (error: unknown): string => `rfs s3: ${explainStartFailure(error, S3_COMMAND_SPEC.table, config)}`;
    const code = await runInForeground(() => startS3Gateway(config, env), explain, env.clock, context.terminal);
    await env.tracer?.close();
    env.flush();
    return code;
  },
};
