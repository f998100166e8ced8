// Parts of record.sh: `settings` prints the settings for the namenode; `record RPC WEB FILE` makes the requests and
// prints what the namenode has then written to its audit log.
import { readFileSync } from 'node:fs';
import { AUDIT_TEST_SETTINGS, normalizeAuditLog, sendAuditedRequests } from '../../../dist/audit/index.js';

const [verb, rpc, web, file] = process.argv.slice(2);
if (verb === 'settings') process.stdout.write(`${AUDIT_TEST_SETTINGS.join('\n')}\n`);
else {
  await sendAuditedRequests(rpc, web);
  process.stdout.write(normalizeAuditLog(readFileSync(file, 'utf8')));
}
