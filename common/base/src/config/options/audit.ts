import { option, optional } from '../option.js';
import { boolean, integer, list, size, text } from '../types.js';

/** Settings of the audit log (FSNamesystem.logAuditEvent). */
export const auditOptions = {
  auditFile: optional({
    key: 'rfs.audit.file',
    type: text(),
    help:
      "Path of the audit log, which has one line per client request in HDFS's format. If unset, auditing is " +
      'disabled. Each namenode needs its own file.',
    scoped: true,
  }),
  auditFileBytes: option({
    key: 'rfs.audit.max-bytes',
    type: size(1),
    default: '256m',
    help: 'Size at which the audit log is rotated to FILE.1.',
  }),
  auditOldFiles: option({
    key: 'rfs.audit.old-files',
    type: integer(0),
    default: '20',
    help: 'Number of rotated audit logs to keep. FILE.1 is the newest.',
  }),
  auditSkipped: option({
    key: 'dfs.namenode.audit.log.debug.cmdlist',
    type: list(),
    default: '',
    help: 'Commands to omit from the audit log, for example getfileinfo,open.',
  }),
  callerContextLogged: option({
    key: 'hadoop.caller.context.enabled',
    type: boolean(),
    default: 'false',
    help: 'Whether the audit log includes caller contexts, such as job names.',
    reconfigurable: true,
  }),
  callerContextLength: option({
    key: 'hadoop.caller.context.max.size',
    type: integer(0),
    default: '128',
    help: 'Maximum length of a caller context in the audit log. Longer contexts are truncated.',
  }),
};
