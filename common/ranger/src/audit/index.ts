// Ranger's audit records, and the filters that choose them.
export { type AuditedDecision, RangerAudit } from './records.js';
