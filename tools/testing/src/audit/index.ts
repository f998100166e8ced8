export { AUDIT_TEST_SETTINGS, normalizeAuditLog, sendAuditedRequests } from './requests.js';
