import { fsShellCommands } from './commands/index.js';
import type { FsCommandInfo } from './framework/command.js';
import { UsageError } from './framework/errors.js';
import type { ShellOutputStream } from './framework/output.js';

const PREFIX = 'Usage: rfs fs [generic options]';

const HELP_COMMANDS: readonly FsCommandInfo[] = [
  { name: 'help', usage: '[cmd ...]', help: 'Describes commands.' },
  { name: 'usage', usage: '[cmd ...]', help: 'Shows the arguments of commands.' },
];

const GENERIC = [
  'Generic options, before the command:',
  '  -fs, --fs <hdfs://namenode:port>  the filesystem for paths without a scheme; (s)webhdfs:// uses HTTP(S)',
  '  --conf <directory>                   the directory with core-site.xml and hdfs-site.xml (HADOOP_CONF_DIR)',
  '  -conf <file>                      an additional configuration file',
  '  -D <property=value>               sets one property',
  '  --json                            prints the results of ls, stat, du, count and df as JSON',
];

function infos(): FsCommandInfo[] {
  const all = [...[...fsShellCommands.values()].map(({ info }) => info), ...HELP_COMMANDS];
  return all.filter((info) => info.replacedBy === undefined).sort((a, b) => (a.name < b.name ? -1 : 1));
}

function infoOf(name: string): FsCommandInfo {
  const bare = name.replace(/^-/, '');
  const info = fsShellCommands.get(bare)?.info ?? HELP_COMMANDS.find((candidate) => candidate.name === bare);
  if (info === undefined) throw new UsageError(`\`${bare}': Unknown command`);
  return info;
}

/** `-ls [-C] ... [<path> ...]` */
function short(info: FsCommandInfo): string {
  return info.usage === '' ? `-${info.name}` : `-${info.name} ${info.usage}`;
}

/** Prints the list of all commands. */
export function printFsCommandList(out: ShellOutputStream, withHelp = false): void {
  out.line(PREFIX);
  for (const info of infos()) out.line(`\t[${short(info)}]`);
  if (withHelp) {
    for (const info of infos()) {
      out.line('');
      printHelp(out, info);
    }
  }
  out.line('');
  for (const line of GENERIC) out.line(line);
  out.line('');
}

/** Prints the arguments of one command. */
export function printFsCommandUsage(out: ShellOutputStream, name: string): void {
  out.line(`${PREFIX} ${short(infoOf(name))}`);
}

function printHelp(out: ShellOutputStream, info: FsCommandInfo): void {
  out.line(`${short(info)} :`);
  const text = info.replacedBy === undefined ? info.help : `(DEPRECATED) Same as '${info.replacedBy}'`;
  for (const line of text.split('\n')) out.line(`  ${line}`);
}

/** Runs `-help [cmd ...]` and `-usage [cmd ...]`. */
export function runFsHelp(out: ShellOutputStream, names: readonly string[], withHelp: boolean): void {
  if (names.length === 0) printFsCommandList(out, withHelp);
  for (const name of names) {
    if (withHelp) printHelp(out, infoOf(name));
    else printFsCommandUsage(out, name);
  }
}
