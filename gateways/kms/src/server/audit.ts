import type { FailedLogin } from '@rfs/protocol/users';
import type { Call } from './operations.js';

/** The form of Hadoop's KMSAudit. Every call has its own line. */
export function auditLine(status: string, { operation, name, identity, clock }: Call): string {
  const { user, realUser, authMethod, clientAddress } = identity;
  const fields = { op: operation, key: name.slice(0, 300), user, realUser, auth: authMethod, ip: clientAddress };
  const texts = Object.entries(fields).flatMap(([field, value]) => (value ? `${field}=${auditText(value)}` : []));
  return `${new Date(clock.nowMs()).toISOString()} ${status}[${texts.join(', ')}]\n`;
}

export function failedLoginLine({ authMethod, clientAddress, cause }: FailedLogin, nowMs: number): string {
  const fields = `auth=${authMethod}, ip=${auditText(clientAddress)}`;
  return `${new Date(nowMs).toISOString()} UNAUTHENTICATED[${fields}] ${JSON.stringify(cause)}\n`;
}

/** A name that cannot be taken for another field or another line. */
function auditText(text: string): string {
  return text.replace(/[^\w@.:+ -]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
