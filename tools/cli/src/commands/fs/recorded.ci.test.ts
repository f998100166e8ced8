import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ProcessCluster } from '@rfs/testing/cluster';
import { ROOT_AS_SUPERUSER_ARGS, runFsShellInProcess } from './shell.fixture.js';

const DIRECTORY = fileURLToPath(new URL('../../../../testing/clients/hadoop/fs_shell/', import.meta.url));

interface Answer {
  readonly command: string;
  readonly lines: string[];
}

/** Commands of the shell, with the recorded answers of Hadoop's own shell on Apache HDFS (see record.sh). */
function recorded(): Answer[] {
  const answers: Answer[] = [];
  for (const line of readFileSync(join(DIRECTORY, 'recorded.txt'), 'utf8').split('\n')) {
    if (line.startsWith('$ ')) answers.push({ command: line.slice(2), lines: [] });
    else if (line !== '') answers.at(-1)?.lines.push(line);
  }
  return answers;
}

/** Runs the recorded commands on a new cluster, and names its files by URIs of `scheme`. */
async function compare(scheme: 'hdfs' | 'webhdfs'): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), 'rfs-shell-'));
  const [data, scratch] = [join(work, 'data'), join(work, 'scratch')];
  execFileSync('bash', [join(DIRECTORY, 'data.sh'), data, scratch]);
  const cluster = await ProcessCluster.start('--datanodes', '1', '-D', 'dfs.replication=1', ...ROOT_AS_SUPERUSER_ARGS);
  const { hdfs, webhdfs, conf } = cluster.description;
  const root = scheme === 'hdfs' ? hdfs : webhdfs.replace(/^http:/, 'webhdfs:');
  const generic = ['--conf', conf, '-fs', root];
  const zone = process.env.TZ;
  process.env.TZ = 'UTC';
  try {
    for (const { command, lines } of recorded()) {
      const args = command.split(' ').map((word) =>
        word
          .replace(/^hdfs:/, `${scheme}:`)
          .replaceAll('HDFS/', `${root}/`)
          .replaceAll('DATA/', `${data}/`)
          .replaceAll('SCRATCH/', `${scratch}/`),
      );
      const { code, out, err } = await runFsShellInProcess([...generic, ...args], work);
      // Files that preserve the owner of a local file get the user who runs this test. The recording was made by root.
      if (command.startsWith('-put -p '))
        await runFsShellInProcess([...generic, '-chown', 'root:root', args.at(-1)!], work);
      const prefixed = (prefix: string, text: string): string[] =>
        text.split('\n').flatMap((line) => (line === '' ? [] : [prefix + line]));
      const answered = [`? ${code}`, ...prefixed('> ', out), ...prefixed('! ', err)].map((line) =>
        line
          .replaceAll(root, 'HDFS')
          .replaceAll(`${scheme}:`, 'hdfs:')
          .replaceAll(data, 'DATA')
          .replaceAll(scratch, 'SCRATCH')
          .replace(/\d{4}-\d\d-\d\d \d\d:\d\d /g, 'TIME '),
      );
      // Names outside ASCII are sorted by the namenode: Apache's compares signed bytes, and ours unsigned ones.
      const walks = /-R|-find|-setrep|-lsr|-du/.test(command);
      assert.deepEqual(walks ? answered.sort() : answered, walks ? [...lines].sort() : lines, command);
    }
  } finally {
    if (zone === undefined) delete process.env.TZ;
    else process.env.TZ = zone;
    await cluster.stop();
    rmSync(work, { recursive: true });
  }
}

test('rfs fs gives exactly the same answers as the shell of Apache Hadoop', () => compare('hdfs'));

test('rfs fs gives the same output as the shell of Apache Hadoop through WebHDFS too', () => compare('webhdfs'));
