// main.js DIRECTORY PATTERN JAVA...: compares rfs's admin commands with Hadoop's (clients/hadoop/admin_tools.sh).
import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { runRfsInProcess } from '../cluster/index.js';
import { DIFFERENCES } from './differences.js';
import { HadoopTools, type Outcome, TOOL_NAMES } from './hadoop-tools.js';
import { mustRun, type Situation, startSituations } from './situations.js';

const COMMANDS = new URL('../../clients/hadoop/admin_tools/commands.txt', import.meta.url);
const REFERENCE = new URL('../../../../docs/reference/dfsadmin.md', import.meta.url);

/** What changes between two runs of a command. The forms of these values are still compared. */
const VOLATILE: readonly (readonly [RegExp, string])[] = [
  [/\w{3} \w{3} \d\d [\d:]{8} \S+ \d{4}/g, 'DATE'],
  [/(?<=Uptime: |Xceivers: )\d+|\d+(?= milliseconds)/g, 'N'],
  [/(?<=^(Present Capacity|DFS Remaining|DFS Used|Non DFS Used): )\d+ \([\d.]+ \w?B\)$/gm, 'BYTES'],
  [/(?<=^Capacity (Used|Left): )\d+\([\d.]+ \w?B\)$/gm, 'BYTES'],
  [/(?<=^DFS (Used|Remaining)%: )\d+\.\d\d%$/gm, 'PERCENT'],
];

const [directory = '', pattern = '', ...java] = process.argv.slice(2);
const hadoop = new HadoopTools(java, directory);
const { situations, stop } = await startSituations(directory);
const problems: string[] = [];
const seen = new Set<string>();
const cases = readCases().filter(({ line }) => new RegExp(pattern).test(line));
try {
  for (const { situation, line } of cases) await compare(situation, line);
  if (pattern === '') {
    await checkCoverage();
    checkReference();
  }
} finally {
  hadoop.close();
  await stop();
}
const summary = `${cases.length} commands as in Hadoop, except for ${seen.size} listed differences`;
process.stdout.write(`${problems.join('\n') || summary}\n`);
process.exitCode = problems.length === 0 ? 0 : 1;

function readCases(): { situation: string; line: string }[] {
  const sections = readFileSync(COMMANDS, 'utf8')
    .replace(/^#.*\n/gm, '')
    .split(/^\[/m)
    .slice(1);
  return sections.flatMap((section) => {
    const [head = '', ...lines] = section.split('\n').filter((line) => line !== '');
    return head
      .slice(0, -1)
      .split(' ')
      .flatMap((situation) => lines.map((line) => ({ situation, line })));
  });
}

async function compare(name: string, line: string): Promise<void> {
  const { conf, user, ownConf, variables, prepare } = situations[name] as Situation;
  const steps = line
    .split(' ; ')
    .map((step) =>
      step.split(' ').map((word) => word.replace(/\$[A-Z]+/, (variable) => variables[variable]!).replace(/^''$/, '')),
    );
  const words = steps.pop()!;
  const outcomeOf = async (run: () => Promise<Outcome>): Promise<Outcome> => {
    await prepare?.();
    for (const step of steps) await mustRun(step, ownConf);
    const { code, out, err } = await run();
    const steady = (text: string) => VOLATILE.reduce((rest, [value, name]) => rest.replace(value, name), text);
    return { code, out: steady(out), err: steady(err) };
  };
  let theirs = await outcomeOf(() => hadoop.run(words, conf, user));
  let ours = await outcomeOf(() => runRfsInProcess(['--config', conf, ...words], { HADOOP_USER_NAME: user }));
  const command = `${name}: ${line.split(' ; ').at(-1)}`;
  for (const { title, commands, explain } of DIFFERENCES) {
    if (isDeepStrictEqual(theirs, ours)) return;
    if (!commands.test(command)) continue;
    const rest = explain(theirs, ours);
    if (!isDeepStrictEqual(rest, [theirs, ours])) seen.add(title);
    [theirs, ours] = rest;
  }
  if (!isDeepStrictEqual(theirs, ours))
    problems.push(`${command}\n${describe('hdfs', theirs)}${describe('rfs ', ours)}`);
}

function describe(program: string, { code, out, err }: Outcome): string {
  const marked = (text: string, mark: string) => text.replace(/(.*)\n|(.+)/g, `  ${program} ${mark} $1$2\n`);
  return `  ${program} ? ${code}\n${marked(out, '>')}${marked(err, '!')}`;
}

/** Each subcommand and option in the usage of Hadoop's tools must be compared. */
async function checkCoverage(): Promise<void> {
  const { conf, user } = situations.single!;
  for (const tool of TOOL_NAMES) {
    const usage = (await hadoop.run([tool], conf, user)).err.split('Generic options')[0]!;
    const commands = cases.map(({ line }) => line.split(' ; ').at(-1)!.split(' '));
    const used = new Set(commands.filter(([first]) => first === tool).flat());
    const options = new Set(usage.match(/(?<=[[\s])--?[a-z][\w-]+/gi));
    if (options.size === 0) problems.push(`The usage of ${tool} has no options: ${usage}`);
    for (const option of options) if (!used.has(option)) problems.push(`commands.txt lacks ${tool} ${option}`);
  }
}

/** The reference must list exactly the differences that have occurred. */
function checkReference(): void {
  const listed = readFileSync(REFERENCE, 'utf8').match(/(?<=^\| \*\*).+?(?=\*\*)/gm) ?? ([] as string[]);
  for (const title of new Set([...listed, ...DIFFERENCES.map(({ title }) => title)])) {
    if (!seen.has(title)) problems.push(`The difference "${title}" has not occurred`);
    else if (!listed.includes(title)) problems.push(`docs/reference/dfsadmin.md lacks the difference "${title}"`);
  }
}
