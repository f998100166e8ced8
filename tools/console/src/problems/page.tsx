import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { encodePath, getJson, type Health, type Level, outdated, overview, type Problem } from '../api/index.js';
import { counted, countText, LevelPicture, useAnswer, useTicks } from '../parts/index.js';

const READ_EVERY_MS = 5000;

const KINDS: Readonly<Record<string, string>> = {
  missing: 'Lost',
  corrupt: 'Damaged',
  differing: 'Differing',
  'under-replicated': 'Too few replicas',
  open: 'Open for a long time',
};

/** Every file that something is wrong with, and the step that mends it. */
export function ProblemsPage() {
  const ticks = useTicks(READ_EVERY_MS);
  const [kind, setKind] = useState<string>();
  const { value, failure } = useAnswer(() => getJson<Health>('/problems?limit=500'), ['', ticks]);
  if (value === undefined) return <p class={failure === undefined ? 'empty' : 'failure page-failure'}>{failure}</p>;
  const { problems, complete, counts } = value;
  const unlisted = Object.values(counts).reduce((sum, count) => sum + count, 0) - problems.length;
  const known = overview.value?.blocksKnown === true && !outdated.value;
  const kinds = [...new Set(problems.map((problem) => problem.kind))];
  const shown = kind === undefined ? problems : problems.filter((problem) => problem.kind === kind);
  return (
    <div class="page">
      <header class="page-title">
        <h1>Problems</h1>
        <p class="muted">{problems.length === 0 ? '' : 'Worst first'}</p>
      </header>
      {!known && (
        <Verdict level="warning">
          There may be problems that are not known yet. The <a href="/">overview</a> says why.
        </Verdict>
      )}
      {unlisted > 0 && (
        <Verdict level={counts.missing + counts.differing > 0 ? 'danger' : 'warning'}>
          The cluster has {countsText(counts)}. {counted(unlisted, 'problem')} {unlisted === 1 ? 'is' : 'are'} not
          listed, because {complete ? '' : 'the list is full or '}you may not see the files. A superuser may see all.
        </Verdict>
      )}
      {known && unlisted === 0 && problems.length === 0 && <Verdict level="ok">No file has a problem.</Verdict>}
      {problems.length > 0 && (
        <>
          <fieldset class="switch" aria-label="Kinds">
            <button type="button" aria-pressed={kind === undefined} onClick={() => setKind(undefined)}>
              All {countText(problems.length)}
              {complete ? '' : '+'}
            </button>
            {kinds.map((each) => (
              <button key={each} type="button" aria-pressed={kind === each} onClick={() => setKind(each)}>
                {KINDS[each] ?? each} {countText(problems.filter((problem) => problem.kind === each).length)}
              </button>
            ))}
          </fieldset>
          <ul class="problems">
            {shown.map((problem) => (
              <Entry key={`${problem.kind} ${problem.path} ${problem.block}`} problem={problem} />
            ))}
          </ul>
        </>
      )}
    </div>
  );
}

function Verdict({ level, children }: { readonly level: Level; readonly children: ComponentChildren }) {
  return (
    <p class="verdict">
      <LevelPicture level={level} size={24} />
      <span>{children}</span>
    </p>
  );
}

function countsText({ missing, corrupt, differing, underReplicated, openFiles }: Health['counts']): string {
  const all = [
    [missing, 'lost block'],
    [corrupt, 'damaged block'],
    [differing, 'differing block'],
    [underReplicated, 'under-replicated block'],
    [openFiles, 'unclosed file'],
  ] as const;
  return all.flatMap(([count, name]) => (count === 0 ? [] : [counted(count, name)])).join(', ');
}

function Entry({ problem }: { readonly problem: Problem }) {
  const { kind, level, path, block, happened, next } = problem;
  return (
    <li>
      <LevelPicture level={level} size={20} />
      <div>
        <h2>
          <a href={`/files${encodePath(path)}`}>{path}</a>
        </h2>
        <p class="muted">
          {KINDS[kind] ?? kind}
          {block === null ? '' : `, ${block}`}
        </p>
        <p class="happened">{happened}</p>
        <p>
          <strong>Next:</strong> {next}
        </p>
      </div>
    </li>
  );
}
