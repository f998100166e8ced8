import { defineOption, defineOptionalOption } from '../option.js';
import { booleanSetting, byteSizeSetting, integerSetting, listSetting, stringSetting } from '../option-types.js';

/** Settings of the audit log (FSNamesystem.logAuditEvent). */
export const auditOptions = {
  auditFile: defineOptionalOption({
    key: 'rfs.audit.file',
    type: stringSetting(),
    help:
      "Path of the audit log, which has one line per client request in HDFS's format. If unset, auditing is " +
      'disabled. Each namenode needs its own file.',
    scoped: true,
  }),
  auditFileBytes: defineOption({
    key: 'rfs.audit.max-bytes',
    type: byteSizeSetting(1),
    default: '256m',
    help: 'Size at which the audit log is rotated to FILE.1.',
  }),
  auditOldFiles: defineOption({
    key: 'rfs.audit.old-files',
    type: integerSetting(0),
    default: '20',
    help: 'Number of rotated audit logs to keep. FILE.1 is the newest.',
  }),
  auditSkipped: defineOption({
    key: 'dfs.namenode.audit.log.debug.cmdlist',
    type: listSetting(),
    default: '',
    help: 'Commands to omit from the audit log, for example getfileinfo,open.',
  }),
  callerContextLogged: defineOption({
    key: 'hadoop.caller.context.enabled',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether the audit log includes caller contexts, such as job names.',
    reconfigurable: true,
  }),
  callerContextLength: defineOption({
    key: 'hadoop.caller.context.max.size',
    type: integerSetting(0),
    default: '128',
    help: 'Maximum length of a caller context in the audit log. Longer contexts are truncated.',
  }),
};
