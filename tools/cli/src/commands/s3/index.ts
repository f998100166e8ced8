import { startS3Gateway } from '@rfs/s3/server';
import type { Command } from '../../contract/index.js';
import { configure, reasonOf, runInForeground, S3, systemEnv } from '../../daemon/index.js';
import { s3Key } from './key.js';
import { s3Tenant } from './tenant.js';

/** `rfs s3`: runs the S3 gateway in the foreground, or manages its keys and tenants. */
export const s3: Command = {
  async run(args, context) {
    if (args[0] === 'key') return s3Key.run(args.slice(1), context);
    if (args[0] === 'tenant') return s3Tenant.run(args.slice(1), context);
    const configured = await configure(S3, args, context);
    if (typeof configured === 'number') return configured;
    const { config } = configured;
    const env = await systemEnv(config, 's3', context.features);
    const explain = (error: unknown): string => `rfs s3: ${reasonOf(error, S3.table, config)}`;
    const code = await runInForeground(() => startS3Gateway(config, env), explain, env.clock, context.terminal);
    await env.tracer?.close();
    env.flush();
    return code;
  },
};
