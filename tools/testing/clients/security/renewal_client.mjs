// renewal_client.mjs KEYTAB: the published client writes and reads as alice, until ./stop exists. It prefers RFS_TLS_DIRECTORY.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'rfs-hdfs-client';

const keytab = { principal: 'alice@EXAMPLE.TEST', path: process.argv[2] };
const fs = await connect(undefined, process.env.RFS_TLS_DIRECTORY ? { user: 'alice' } : { keytab });
for (let round = 0; !existsSync('stop'); round++) {
  await fs.writeFile('/user/alice/zone/client', String(round));
  assert.equal(await fs.readFile('/user/alice/zone/client', 'utf8'), String(round));
  await sleep(500);
}
await fs.close();
