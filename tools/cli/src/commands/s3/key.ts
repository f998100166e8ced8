import { DfsS3Keys } from '@rfs/client/dfs';
import type { RfsCreateS3KeyResponseProto } from '@rfs/protocol/messages';
import yargs from 'yargs';
import { takeGeneric } from '../../hadoop/index.js';
import { paragraphs, parseOptions, refuse, UsageError } from '../../options/index.js';
import type { Command } from '../../terminal/index.js';
import { Admin } from '../dfsadmin/index.js';

const HELP = `rfs s3 key create [USER] | list [USER] | revoke ACCESS_KEY

A key lets an S3 client act as its user, with the permissions of the file system. It is valid until it is revoked. Its
secret is shown only once.

Users manage their own keys. A superuser manages those of everybody, and list shows all of them.`;

/** What an action has to say: as JSON, and as text. */
export type Outcome = readonly [json: object, text: string];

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
export const s3Key: Command = {
  async run(args, context) {
    const { terminal } = context;
    let admin: Admin | undefined;
    try {
      const generic = takeGeneric(args);
      const parser = yargs([])
        .parserConfiguration({ 'parse-positional-numbers': false })
        .usage(paragraphs(HELP))
        .option('json', { type: 'boolean', default: generic.json, describe: 'print one line of JSON' });
      const parsed = await parseOptions('rfs s3 key', parser, generic.rest, terminal);
      if (typeof parsed === 'number') return parsed;
      const [name = '', word, ...more] = (parsed as unknown as { readonly _: readonly unknown[] })._.map(String);
      const action = Object.hasOwn(ACTIONS, name) ? ACTIONS[name] : undefined;
      if (action === undefined || more.length > 0) throw new UsageError(`expected: ${HELP.split('\n')[0]}`);
      admin = new Admin(generic, context);
      const [json, text] = await action(word, new DfsS3Keys(admin.namenodes));
      terminal.out(`${parsed.json ? JSON.stringify(json) : text}\n`);
      return 0;
    } catch (error) {
      return refuse('rfs s3 key', error, terminal);
    } finally {
      admin?.close();
    }
  },
};

export function describeNewKey({ user, accessKeyId, secretKey }: RfsCreateS3KeyResponseProto): Outcome {
  const text = `The new key of ${user}. Its secret is not shown again:

  export AWS_ACCESS_KEY_ID=${accessKeyId}
  export AWS_SECRET_ACCESS_KEY=${secretKey}`;
  return [{ user, accessKey: accessKeyId, secretKey }, text];
}
