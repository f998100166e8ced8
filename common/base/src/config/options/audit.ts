import { option, optional } from '../option.js';
import { boolean, integer, list, size, text } from '../types.js';

/** Settings of the log of who did what (FSNamesystem.logAuditEvent). */
export const auditOptions = {
  auditFile: optional({
    key: 'rfs.audit.file',
    type: text(),
    help:
      'File for the audit log: one line for each call of a client, in the format of HDFS. Without it there is no ' +
      'audit log. Each namenode needs its own file.',
    scoped: true,
  }),
  auditFileBytes: option({
    key: 'rfs.audit.max-bytes',
    type: size(1),
    default: '256m',
    help: 'When the audit log has this size, it is renamed to FILE.1 and a new one begins.',
  }),
  auditOldFiles: option({
    key: 'rfs.audit.old-files',
    type: integer(0),
    default: '20',
    help: 'How many full audit logs are kept: FILE.1 is the newest.',
  }),
  auditSkipped: option({
    key: 'dfs.namenode.audit.log.debug.cmdlist',
    type: list(),
    default: '',
    help: 'Commands that are left out of the audit log, for example getfileinfo,open.',
  }),
  callerContextLogged: option({
    key: 'hadoop.caller.context.enabled',
    type: boolean(),
    default: 'false',
    help: "Whether the audit log contains the callers' contexts, such as the names of jobs.",
    reconfigurable: true,
  }),
  callerContextLength: option({
    key: 'hadoop.caller.context.max.size',
    type: integer(0),
    default: '128',
    help: 'A longer context is cut in the audit log.',
  }),
};
