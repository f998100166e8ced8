import { statSync } from 'node:fs';
import { resolve } from 'node:path';

/** The options before the command, which `hdfs` has too (hadoop_parse_args). bin/rfs.js knows their names. */
export const PROGRAM_OPTIONS_HELP = `  --config DIR      the directory with core-site.xml and hdfs-site.xml (HADOOP_CONF_DIR)
  --loglevel LEVEL  the log level of a daemon or a mount (RFS_LOG_LEVEL); other commands write no log
`;

/** The levels of rfs by their names in log4j. */
const LOG_LEVELS: ReadonlyMap<string, string> = new Map([
  ['ALL', 'trace'],
  ...['trace', 'debug', 'info', 'warn', 'error', 'fatal'].map((level) => [level.toUpperCase(), level] as const),
  ['OFF', 'silent'],
]);

const NO_REMOTE_HOSTS = 'rfs does not log in to other hosts. Run the command on each of them.';
const NO_SCRIPT = 'it concerns the shell scripts of Hadoop. Leave it out.';

/** The other options of `hdfs`, and why rfs lacks them. */
const UNSUPPORTED: ReadonlyMap<string, string> = new Map([
  ['--daemon', 'daemons run in the foreground. Start and stop them with a service manager such as systemd.'],
  ['--workers', NO_REMOTE_HOSTS],
  ['--hosts', NO_REMOTE_HOSTS],
  ['--hostnames', NO_REMOTE_HOSTS],
  ['--debug', NO_SCRIPT],
  ['--buildpaths', NO_SCRIPT],
]);

interface ProgramOptions {
  /** The environment variables that the options stand for. */
  readonly variables: Readonly<Record<string, string>>;
  /** The command and its arguments. */
  readonly rest: readonly string[];
}

/** Takes the options before the command. Returns the message for the user if one of them cannot be honoured. */
export function takeProgramOptions(words: readonly string[], workingDirectory: string): ProgramOptions | string {
  const variables: Record<string, string> = {};
  for (let at = 0; ; at += 2) {
    const [option = '', value = ''] = words.slice(at);
    if (option === '--config') {
      if (value === '') return '--config needs a directory.';
      variables.HADOOP_CONF_DIR = resolve(workingDirectory, value);
      if (!isDirectory(variables.HADOOP_CONF_DIR)) return `Cannot find configuration directory "${value}".`;
    } else if (option === '--loglevel') {
      const level = LOG_LEVELS.get(value.toUpperCase());
      if (level === undefined) return `--loglevel needs one of ${[...LOG_LEVELS.keys()].join(', ')}.`;
      variables.RFS_LOG_LEVEL = level;
    } else if (UNSUPPORTED.has(option)) return `${option} is not supported: ${UNSUPPORTED.get(option)}`;
    else return { variables, rest: words.slice(at) };
  }
}

function isDirectory(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    return false;
  }
}
