import { DfsS3Keys } from '@rfs/client/dfs';
import type { RfsCreateS3KeyResponseProto } from '@rfs/protocol/messages';
import { UsageError } from '../../options/index.js';
import { adminCommand, type Outcome } from '../dfsadmin/admin-command.js';

const HELP = `rfs s3 key create [USER] | list [USER] | revoke ACCESS_KEY

A key lets an S3 client act as its user, with the permissions of the file system. It is valid until it is revoked. Its
secret is shown only once.

Users manage their own keys. A superuser manages those of everybody, and list shows all of them.`;

const ACTIONS: Readonly<Record<string, (word: string | undefined, keys: DfsS3Keys) => Promise<Outcome>>> = {
  async create(user, keys) {
    return describeNewKey(await keys.create(user));
  },
  async list(owner, keys) {
    const all = [];
    for await (const { accessKeyId, user, createdMs } of keys.list(owner)) {
      all.push({ accessKey: accessKeyId, user, created: new Date(createdMs).toISOString() });
    }
    all.sort((one, other) => one.created.localeCompare(other.created));
    const rows = [{ accessKey: 'ACCESS KEY', created: 'CREATED', user: 'USER' }, ...all];
    const lines = rows.map(({ accessKey, created, user }) => `${accessKey.padEnd(20)}  ${created.padEnd(24)}  ${user}`);
    return [all, lines.join('\n')];
  },
  async revoke(accessKey, keys) {
    if (accessKey === undefined) throw new UsageError('revoke needs an access key; "rfs s3 key list" shows them');
    await keys.revoke(accessKey);
    return [{ revoked: accessKey }, `The key ${accessKey} is revoked. Gateways refuse it within a second.`];
  },
};

/** `rfs s3 key`: creates, lists and revokes S3 keys. */
export const s3Key = adminCommand({
  name: 'rfs s3 key',
  help: HELP,
  options: (parser) => parser,
  parse([name = '', word, ...more]) {
    const action = Object.hasOwn(ACTIONS, name) ? ACTIONS[name] : undefined;
    if (action === undefined || more.length > 0) return undefined;
    return ({ namenodes }) => action(word, new DfsS3Keys(namenodes));
  },
});

export function describeNewKey({ user, accessKeyId, secretKey }: RfsCreateS3KeyResponseProto): Outcome {
  const text = `The new key of ${user}. Its secret is not shown again:

  export AWS_ACCESS_KEY_ID=${accessKeyId}
  export AWS_SECRET_ACCESS_KEY=${secretKey}`;
  return [{ user, accessKey: accessKeyId, secretKey }, text];
}
