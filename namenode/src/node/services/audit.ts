import { resolve } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { RollingFileAppender, type RollingFileAppenderOptions } from '@rfs/base/log';
import { AuditLog, auditGapLine } from '../../clients/index.js';
import type { NamenodeEnv } from '../../environment/index.js';
import { auditSettings } from '../config.js';
import type { NamenodeCore } from '../core.js';

/** Opens the audit log, if the configuration names a file for it. A file that cannot be opened prevents the start. */
export async function openAuditLog(
  config: Config,
  { clock, log }: Pick<NamenodeEnv, 'clock' | 'log'>,
  { machine, metrics }: Pick<NamenodeCore, 'machine' | 'metrics'>,
  lifecycle: Lifecycle,
): Promise<AuditLog | undefined> {
  const path = config.get(options.auditFile);
  if (path === undefined) return undefined;
  const file = await openAuditFile(path, (count) => auditGapLine(count, clock.nowMs()), config, log, lifecycle);
  metrics.measureTotal(
    'rfs_audit_lines_lost_total',
    'Lines of the audit log that could not be written, because its disk is full or too slow',
    () => file.lost,
  );
  return new AuditLog({ machine, clock, write: (line) => file.write(line) }, auditSettings(config));
}

/** Opens a file that is rolled by the settings of the audit log. */
export function openAuditFile(
  path: string,
  gapLine: RollingFileAppenderOptions['gapLine'],
  config: Config,
  log: NamenodeEnv['log'],
  lifecycle: Lifecycle,
): Promise<RollingFileAppender> {
  return lifecycle.open(
    `audit log ${path}`,
    () =>
      RollingFileAppender.open({
        path: resolve(path),
        maxBytes: config.get(options.auditFileBytes),
        oldFiles: config.get(options.auditOldFiles),
        logger: log,
        gapLine,
      }),
    (opened) => opened.close(),
  );
}
