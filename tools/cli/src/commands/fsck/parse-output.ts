/** The possible ends of the namenode's last line, with their exit codes (DFSck.doWork). */
const EXIT_CODES_BY_SUFFIX: readonly (readonly [ending: string, code: number])[] = [
  ['is HEALTHY', 0],
  ['is CORRUPT', 1],
  // HDFS's command returns success here. That would hide a wrong path from scripts.
  ['does not exist', 1],
  ['is EXCESS', 0],
  ['is DECOMMISSIONED', 2],
  ['is DECOMMISSIONING', 3],
  ['is IN MAINTENANCE', 4],
  ['is ENTERING MAINTENANCE', 5],
  ['is STALE', 6],
];

/** The exit code that a shell sees after java.lang.System.exit(-1): the check could not be done. */
const EXIT_FAILED = 255;

/** The two lines about a block that --explain adds. */
const EXPLANATION_PATTERN = /^ {4}(blk_-?\d+) - what happened: (.*)\n {4}blk_-?\d+ - what to do: (.*)$/gm;

/** The exit code for a text. */
export function fsckExitCodeOf(text: string): number {
  const last = lastLine(text);
  if (last.includes('Incorrect blockId format:')) return 0;
  return EXIT_CODES_BY_SUFFIX.find(([ending]) => last.endsWith(ending))?.[1] ?? EXIT_FAILED;
}

/** The text as data: its result, the numbers in its sections, and the lines about problems. */
export function parseFsckOutput(path: string, text: string): Readonly<Record<string, unknown>> {
  // The names of files come before the summary, and can contain anything.
  const at = text.lastIndexOf('\nStatus: ');
  const [body, summary] = at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at)];
  return {
    path,
    status: /' is ([A-Z]+)$/.exec(lastLine(text))?.[1] ?? 'UNKNOWN',
    message: lastLine(text),
    explanations: [...body.matchAll(EXPLANATION_PATTERN)].map(([, block, happened, next]) => ({
      block,
      happened,
      next,
    })),
    problems: body
      .split('\n')
      .filter((line) => /MISSING|CORRUPT|STALE| differ\. |Under replicated|placement policy/.test(line)),
    repairs: body.split('\n').filter((line) => / (was|was not|would be) (moved|deleted)(: |$)/.test(line)),
    cluster: parseSectionNumbers(textBetween(summary, '\nStatus: ', '\nReplicated Blocks:')),
    replicatedBlocks: parseSectionNumbers(
      textBetween(summary, '\nReplicated Blocks:', '\nErasure Coded Block Groups:'),
    ),
    erasureCodedBlockGroups: parseSectionNumbers(textBetween(summary, '\nErasure Coded Block Groups:', '\nFSCK ended')),
  };
}

function lastLine(text: string): string {
  return text.trimEnd().split('\n').at(-1) ?? '';
}

function textBetween(text: string, from: string, to: string): string {
  const start = text.indexOf(from);
  const end = text.indexOf(to, start);
  return start < 0 ? '' : text.slice(start + from.length, end < 0 ? undefined : end);
}

/** Converts "Total size:\t60 B" to totalSize: 60. */
function parseSectionNumbers(section: string): Record<string, number> {
  const numbers: Record<string, number> = {};
  for (const [, name = '', value] of section.matchAll(/^ +([^:\n]+):\s+([\d.E-]+)/gm))
    numbers[toCamelCase(name)] = Number(value);
  return numbers;
}

function toCamelCase(name: string): string {
  const args = name.replace(/\(.*\)/, '').match(/[A-Za-z']+/g) ?? [];
  return args
    .map((word) => (/^[A-Z']+$/.test(word) ? word.toLowerCase() : word).replaceAll("'", ''))
    .map((word, at) => (at === 0 ? word[0]?.toLowerCase() : word[0]?.toUpperCase()) + word.slice(1))
    .join('');
}
