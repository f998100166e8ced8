import { hostname } from 'node:os';
import { securityOptions } from '@rfs/base/config';
import { systemClock, systemRandom } from '@rfs/base/system';
import { openClient } from '@rfs/client/environment';
import { Mirror, type MirrorEnvironment, MirrorRefused, promote, Tree, verify } from '@rfs/client/mirror';
import { type ClientConfig, clientConfig, locate, takeGeneric } from '../../hadoop/index.js';
import { UsageError, waitingFor } from '../../options/index.js';
import { type Command, interruptible, type Terminal } from '../../terminal/index.js';
import { type MirrorArguments, parseArguments, type Site } from './args.js';
import { runRounds } from './rounds.js';

/** `rfs mirror`: keeps a copy of a directory in another cluster. */
export const mirror: Command = {
  async run(words, context) {
    const { terminal } = context;
    const generic = takeGeneric(words);
    const args = await parseArguments(generic.rest, terminal);
    if (typeof args === 'number') return args;
    const settingsOf = ({ conf, tls }: Site): ClientConfig => {
      const properties = { ...generic.properties, ...(tls && { [securityOptions.tlsDirectory.key]: tls }) };
      return clientConfig({ ...generic, confDirectory: conf ?? generic.confDirectory, properties }, context);
    };
    const trees: Tree[] = [];
    try {
      for (const [at, word] of args.directories.entries()) {
        const site = at === args.directories.length - 1 ? args.target : args.source;
        trees.push(openTree(word, settingsOf(site), terminal));
      }
      const code = await interruptible((stop) => runVerb(args, trees[0]!, trees.at(-1)!, stop, terminal));
      // A signal is the normal end of a mirror that runs as a service. Anything else is then incomplete.
      return code ?? (args.verb === 'mirror' && !args.isOnce ? 0 : 1);
    } catch (error) {
      if (!(error instanceof MirrorRefused)) throw error;
      terminal.err(`rfs mirror: ${error.message}.\n`);
      return 1;
    } finally {
      for (const { client } of trees) client.close();
    }
  },
};

function openTree(word: string, found: ClientConfig, terminal: Terminal): Tree {
  if (!/^(\/|[a-z]+:\/\/)/i.test(word) || /\/(\.|\.\.|\.snapshot|\.reserved)(\/|$)/.test(word)) {
    throw new UsageError(
      `${word}: a URI or an absolute path is expected, without ".", "..", ".snapshot" and ".reserved"`,
    );
  }
  const { authority, path } = locate(word, found.defaultFs, '/');
  const client = openClient(found, {
    authority,
    // The state and the locks are shared with other processes.
    linearizableReads: true,
    onLongWait: () => terminal.err(waitingFor(authority)),
  });
  return new Tree(client, authority, path);
}

async function runVerb(
  args: MirrorArguments,
  source: Tree,
  target: Tree,
  stop: AbortSignal,
  terminal: Terminal,
): Promise<number> {
  const environment: MirrorEnvironment = {
    holder: `process ${process.pid} on ${hostname()}, since ${new Date(systemClock.nowMs()).toISOString()}`,
    lockWaitMs: args.lockWaitMs,
    streams: args.streams,
    clock: systemClock,
    random: systemRandom(),
    stop,
    notify: (text) => terminal.err(`${text}\n`),
  };
  if (args.verb === 'promote') {
    terminal.out(
      `${target.uri} is promoted and may be written to. Its last snapshot from the source is ${await promote(target, environment)}\n`,
    );
    terminal.err(
      'Quotas, storage and erasure coding policies of directories, and tiering and lifecycle rules were not copied. Set them now.\n',
    );
    return 0;
  }
  if (args.verb === 'verify') {
    const report = (path: string, difference: string): void => terminal.out(`./${path}: ${difference}\n`);
    const { snapshot, entryCount, differenceCount } = await verify(source, target, environment, report);
    const result =
      differenceCount === 0
        ? 'all are equal'
        : `${differenceCount} differ. A round with --full repairs those that are not skipped`;
    terminal.out(`Compared ${entryCount} entries of ${snapshot}: ${result}\n`);
    return differenceCount === 0 ? 0 : 1;
  }
  const { bandwidth, keepMs, usesTargetLayout, skipsFailed } = args;
  const start = args.verb === 'failback' ? 'failback' : args.overwrites ? 'overwrite' : 'continue';
  const options = { ...environment, start, bandwidth, keepMs, usesTargetLayout, skipsFailed } as const;
  return Mirror.use(source, target, options, async (opened) => {
    for (const { kind, path } of await opened.unsentChanges()) terminal.out(`unsent: ./${path} was ${kind}\n`);
    await runRounds(opened, args, environment, terminal);
    return opened.skippedCount === 0 ? 0 : 1;
  });
}
