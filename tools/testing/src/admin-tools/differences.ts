import type { Outcome } from './hadoop-tools.js';

type Outcomes = readonly [hadoop: Outcome, rfs: Outcome];

/** A deliberate difference from Hadoop's tools. */
interface Difference {
  /** Its name in docs/reference/dfsadmin.md, which has the reason. */
  readonly title: string;
  /** The commands that may have it, as "SITUATION: COMMAND". */
  readonly commands: RegExp;
  /** Removes the difference from the outcomes, and leaves everything else to be compared. */
  explain(hadoop: Outcome, rfs: Outcome): Outcomes;
}

type Replacement = readonly [pattern: RegExp, text: string];

function replaced(outcome: Outcome, replacements: readonly Replacement[]): Outcome {
  const apply = (text: string) => replacements.reduce((rest, [pattern, by]) => rest.replace(pattern, by), text);
  return { code: outcome.code, out: apply(outcome.out), err: apply(outcome.err) };
}

/** A difference in a part of the text. */
function inText(...replacements: readonly Replacement[]): Difference['explain'] {
  return (hadoop, rfs) => [replaced(hadoop, replacements), replaced(rfs, replacements)];
}

/** A difference in behavior. Each pattern describes an outcome, as its exit code, its output and its errors. */
function instead(inHadoop: RegExp, inRfs: RegExp): Difference['explain'] {
  const text = ({ code, out, err }: Outcome) => `${code} ${out}${err}`;
  return (hadoop, rfs) => (inHadoop.test(text(hadoop)) && inRfs.test(text(rfs)) ? [rfs, rfs] : [hadoop, rfs]);
}

/** In the order in which they are applied. Several entries can share a title. */
export const DIFFERENCES: readonly Difference[] = [
  { title: 'Help', commands: / -help( \S+)?$/, explain: instead(/^0 .*\w/s, /^0 .*\w/s) },
  { title: 'Help', commands: /./, explain: inText([/^(Usage: |\w+ getconf is utility).*/ms, 'USAGE']) },
  {
    title: 'Connection errors',
    commands: /127\.0\.0\.1:1\b|^ha-down|^ha-automatic/,
    explain: inText(
      [/Call From \S+ to \S+ failed on connection exception: .*ConnectionRefused/g, 'REFUSED'],
      [/\S+: connect ECONNREFUSED [\d.]+:\d+(\. Run "rfs doctor" to find the cause)?/g, 'REFUSED'],
    ),
  },
  {
    title: 'Connection errors',
    commands: /^ha-down: haadmin -failover/,
    explain: inText([/Unable to get service state for .*/, 'REFUSED']),
  },
  {
    title: 'Error messages',
    commands: /dfsadmin/,
    explain: inText(
      [/\. The fs class is: \S+/, ''],
      [/'\/\w+' is not an HDFS URI\./, 'FileSystem file:/// is not an HDFS file system'],
      [/^It was turned on manually.*\n/m, ''],
      [/``.*: (?=`)/, ''],
      [/^eport:/, 'report:'],
      [/^refresh: (Identifier|Access denied) .*\n/, ''],
    ),
  },
  {
    title: 'Error messages',
    commands: /^ha-user: haadmin -failover/,
    explain: inText([/Got an IO exception/, 'Access denied for user alice. Superuser privilege is required']),
  },
  {
    title: 'Error messages',
    commands: /^single\S*: haadmin|haadmin -ns nosuch/,
    explain: instead(
      /^255 (Illegal argument: Unable to determine|Failed to get service IDs)/,
      /^255 Illegal argument: .*\n$/,
    ),
  },
  {
    title: 'Invalid arguments',
    commands:
      /: dfsadmin (-(report|safemode|saveNamespace) nosuch|-report -nosuch|-refresh\w+ 1|-evictWriters)$|: haadmin -getAllServiceState nosuch/,
    explain: instead(/^(0|255) /, /^255 (.*\n)?USAGE$/),
  },
  {
    title: 'Invalid arguments',
    commands: /: (dfsadmin -D x |dfsadmin -fs$|fsck -blockId$)/,
    explain: instead(/^(0|255) /, /^255 \w+: -\w+.* (expected|needs) .*\n$/),
  },
  {
    title: 'Invalid arguments',
    commands: /-reconfig nosuch/,
    explain: inText([/^(Started reconfiguration task on node .*\n|Reconfiguring status for node \S+ )$/, '']),
  },
  {
    title: 'No default file system',
    commands: /^unconfigured: dfsadmin/,
    explain: instead(/^255 safemode: FileSystem file:/, /localhost:8020: |^0 Safe mode/),
  },
  {
    title: 'Safe mode with a namenode down',
    commands: /^ha-down: dfsadmin -safemode/,
    explain: (hadoop, rfs) => [hadoop, { ...rfs, out: rfs.out.replace(/(?<=\n)Safe mode is OFF in \S+\n$/, '') }],
  },
  {
    title: 'Choice of the nameservice',
    commands: /^ha-federation: haadmin -getServiceState/,
    explain: instead(/^255 .*re-run with the -ns option/, /^0 active\n$/),
  },
  {
    title: 'Choice of the nameservice',
    commands: /: haadmin -fs hdfs:\/\/\$NAMENODE -getAllServiceState/,
    explain: instead(/^0 /, /^255 Failed to get service IDs\n$/),
  },
  {
    title: 'Transitions',
    commands: /haadmin -transitionToActive namenode2/,
    explain: instead(
      /^255 transitionToActive: Node namenode1 is already active/,
      /^(0 |255 Operation failed: Access denied .*\n)$/,
    ),
  },
  {
    title: 'Transitions',
    commands: /--forcemanual/,
    explain: inText([/^You have specified the --forcemanual flag.*\(Y or N\) /s, '']),
  },
  {
    title: 'Failover controllers and fencing',
    commands: /^ha-(automatic\S*|unfenced): haadmin -(failover|transitionTo)/,
    explain: instead(
      /^255 (Operation failed: REFUSED|Illegal argument: failover requires a fencer|Automatic failover is enabled)/,
      /^0 (Failover from namenode1 to namenode2 successful\n)?$/,
    ),
  },
  {
    title: 'A check that was not done',
    commands: /: fsck /,
    explain: (hadoop, rfs) => {
      const isMissing = /File does not exist: |^Block \S+ does not exist\n$/m.test(hadoop.err + hadoop.out);
      if (hadoop.code !== 0 || !(isMissing || hadoop.err.endsWith('DFSck exiting.\n'))) return [hadoop, rfs];
      const err = hadoop.err.replace(/^(FileSystem is file:\S+)\n.*/, 'fsck: $1, which is not an HDFS file system');
      return [{ ...hadoop, code: isMissing ? 1 : 255, err }, rfs];
    },
  },
  {
    title: 'A check that was not done',
    commands: /^ha-other: fsck \/$/,
    explain: instead(/^1 .*\nException in thread "main" java.net.ConnectException/, /^255 .*\nfsck: no response from /),
  },
  {
    title: 'The path of fsck',
    commands: /: fsck( -files \/dir)?$/,
    explain: instead(/^255 USAGE$/, /^0 FSCK started .* is HEALTHY\n/s),
  },
  {
    title: 'Journal nodes',
    commands: /^service-port: getconf -journalNodes/,
    explain: instead(/^255 qjournal:/, /^0 j1\.invalid\n$/),
  },
];
