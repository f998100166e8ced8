import { resolve } from 'node:path';
import { clientOptions, namenodeOptions, types } from '@rfs/base/config';
import { isPathWithin } from '@rfs/base/text';
import { HttpClient } from '@rfs/client/http';
import { clientSettings } from '@rfs/client/settings';
import { type Mount, startMount } from '@rfs/mount/mount';
import yargs from 'yargs';
import type { Command, CommandContext } from '../../contract/index.js';
import { createSystemRuntime, type DaemonRuntime } from '../../daemon/index.js';
import { clientConfig, type GenericOptions, resolveAuthorityAndPath, takeGenericOptions } from '../../hadoop/index.js';
import { parseOptions, UsageError, unwrapParagraphs } from '../../options/index.js';
import { localGroups, localUsers } from '../../users.js';
import { forwardChangesToMount } from './change-feed.js';
import { OWN_UID, PerUserDfsClients } from './clients.js';

const HELP = `rfs mount PATH DIR

Mounts the cluster directory PATH at the local directory DIR, until you press Ctrl-C or run "fusermount3 -u DIR".
Appends and sequential writes stream to the cluster. Other writes are spooled on the local disk, and the whole file is uploaded on fsync or close. Requires Linux and the fuse3 package.`;

interface Arguments {
  readonly words: readonly string[];
  readonly readOnly: boolean;
  readonly allowOther: boolean;
  readonly cacheSeconds: number;
  readonly cacheNames: boolean;
  readonly spoolDir: string;
  readonly spoolSize: string | undefined;
  readonly spoolFileSize: string | undefined;
  readonly json: boolean;
}

/** `rfs mount`: serves a directory of the cluster with FUSE, in the foreground. */
export const mountCommand: Command = {
  async run(args, context) {
    const generic = takeGenericOptions(args);
    const parser = yargs([])
      .parserConfiguration({ 'parse-positional-numbers': false })
      .usage(unwrapParagraphs(HELP))
      .option('read-only', { type: 'boolean', default: false, describe: 'mount read-only' })
      .option('allow-other', {
        type: 'boolean',
        default: false,
        describe: 'allow access for all local users, each with the permissions of the cluster user of the same name',
      })
      .option('cache-seconds', {
        type: 'number',
        default: 5,
        describe: 'how long attributes and listed names are cached, unless the change feed invalidates them',
      })
      .option('cache-names', {
        type: 'boolean',
        default: false,
        describe:
          'cache names too. This is faster, but just after another client has renamed something, a path can lead to the old file',
      })
      .option('spool-dir', {
        type: 'string',
        default: `/var/tmp/rfs-spool-${OWN_UID}`,
        defaultDescription: '/var/tmp/rfs-spool-UID',
        describe: 'the local directory for files that are rewritten or written out of order',
      })
      .option('spool-size', {
        type: 'string',
        defaultDescription: 'the free space of its disk',
        describe: 'maximum size of the spool',
      })
      .option('spool-file-size', {
        type: 'string',
        defaultDescription: 'no limit',
        describe: 'maximum size of a file that supports random writes',
      })
      .option('json', {
        type: 'boolean',
        default: generic.json,
        describe: 'print one line of JSON when the mount is ready',
      });
    const parsed = await parseOptions('rfs mount', parser, generic.rest, context.terminal);
    if (typeof parsed === 'number') return parsed;
    const { _: words, ...flags } = parsed as unknown as Omit<Arguments, 'words'> & { readonly _: string[] };
    if (words.length !== 2) throw new UsageError('expected a cluster path and a local directory: rfs mount PATH DIR');
    if (!(flags.cacheSeconds >= 0 && flags.cacheSeconds <= 86_400))
      throw new UsageError('--cache-seconds must be from 0 to 86400');
    // All users share the kernel's names, and the kernel does not know the ACLs.
    if (flags.cacheNames && flags.allowOther)
      throw new UsageError(
        "--cache-names does not work with --allow-other, because the namenode must check each user's paths",
      );
    if (process.platform !== 'linux')
      throw new UsageError('FUSE mounts require Linux. For an alternative, see docs/use/mount.md#nfs-gateway');
    await serve({ ...flags, words }, generic, context);
    return 0;
  },
};

async function serve(args: Arguments, generic: GenericOptions, context: CommandContext): Promise<void> {
  const { logLevel, logFile } = namenodeOptions;
  // The mount flushes files automatically, so datanode replacement defaults to best effort. Otherwise a flushed
  // pipeline fails if no datanode can replace a dead one.
  const replaceDatanodeBestEffort = { ...clientOptions.replaceDatanodeBestEffort, defaultText: 'true' };
  const caller = clientConfig(generic, context, { logLevel, logFile, replaceDatanodeBestEffort });
  const { config, user, credentials } = caller;
  // A token login cannot impersonate other users, so all users would have the rights of the token's owner.
  if (args.allowOther && credentials.tokens.length > 0) {
    throw new UsageError("--allow-other does not work with a token. Use Kerberos, or the cluster's certificate");
  }
  const [word, local] = args.words as [string, string];
  const { authority, path } = resolveAuthorityAndPath(
    word,
    caller.defaultFs,
    `${clientSettings(config).homePrefix}/${user}`,
  );
  const directory = resolve(context.workingDirectory, local);
  const spool = spoolOptions(args, directory, context);
  const env = await createSystemRuntime(config, 'mount', context.features);
  const clients = new PerUserDfsClients(authority, caller, env);
  try {
    const root = await clients.of(OWN_UID).getFileInfo(path);
    if (root?.kind !== 'directory') throw new UsageError(`${path} is not a directory in ${authority}`);
    const source = `hdfs://${authority}${path}`;
    const mounted = await startMount({
      root,
      directory,
      source,
      isReadOnly: args.readOnly,
      allowsOthers: args.allowOther,
      cacheMs: Math.round(args.cacheSeconds * 1000),
      cachesNames: args.cacheNames,
      clientOf: (uid) => clients.of(args.allowOther ? uid : OWN_UID),
      // The user who mounts may have another name in the cluster.
      users: {
        name: (uid) => (uid === OWN_UID ? user : localUsers().name(uid)),
        number: (name) => (name === user ? OWN_UID : localUsers().number(name)),
      },
      groups: localGroups(),
      environment: context.environment,
      spool,
      clock: env.clock,
      random: env.random,
      log: env.log,
    });
    context.terminal.out(
      args.json ? `${JSON.stringify({ source, directory })}\n` : `${source} is mounted at ${directory}\n`,
    );
    const ended = new AbortController();
    const feed = forwardChangesToMount(
      mounted,
      { authority, path },
      new HttpClient({ authority, config, user, credentials }),
      env,
      ended.signal,
    );
    await untilUnmounted(mounted, env);
    ended.abort();
    await feed;
  } finally {
    clients.close();
    await env.tracer?.close();
    env.flush();
  }
}

function spoolOptions(args: Arguments, mountPoint: string, { workingDirectory }: CommandContext) {
  const directory = resolve(workingDirectory, args.spoolDir);
  // A process that accesses its own mount deadlocks.
  if (isPathWithin(directory, mountPoint)) throw new UsageError('--spool-dir must be outside the mount');
  const { parse, expects } = types.byteSizeSetting();
  const bytesOf = (flag: string, text: string | undefined): number => {
    if (text === undefined) return Number.POSITIVE_INFINITY;
    const bytes = parse(text);
    if (bytes === undefined) throw new UsageError(`${flag} must be ${expects}`);
    return bytes;
  };
  return {
    directory,
    capacityBytes: bytesOf('--spool-size', args.spoolSize),
    maxFileBytes: bytesOf('--spool-file-size', args.spoolFileSize),
  };
}

/**
 * The first signal unmounts, and lets programs finish with their open files. The second signal terminates the process.
 */
async function untilUnmounted(mounted: Mount, { log, mayHang }: DaemonRuntime): Promise<void> {
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  const stopListening = (): void => {
    for (const signal of signals) process.off(signal, unmount);
  };
  const unmount = (): void => {
    stopListening();
    log.info('unmounting; waiting for processes that use the mount. Press Ctrl-C again to force');
    mounted.unmount().catch((error: Error) => log.error('cannot unmount', { reason: error.message }));
  };
  for (const signal of signals) process.on(signal, unmount);
  // A thread waits for the kernel's next request, and would keep the process from ending after a fatal error.
  mayHang(() => true);
  await mounted.ended;
  mayHang(() => false);
  stopListening();
}
