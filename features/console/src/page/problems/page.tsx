import type { ComponentChildren } from 'preact';
import {
  type Cause,
  encodePath,
  getJson,
  type Health,
  type Level,
  outdated,
  overview,
  type Problem,
} from '../api/index.js';
import {
  Command,
  clusterState,
  counted,
  countText,
  LevelPicture,
  NextStepText,
  sentenceText,
  useAnswer,
  useTicks,
} from '../parts/index.js';
import { Mark } from './marks.jsx';

const READ_EVERY_MS = 5000;
/** Up to this many affected files are shown without expanding the entry. */
const FEW_FILES = 5;
const NO_FILES = { blocks: 0, files: 0, unreadableFiles: 0 };

/** What is wrong: one entry for each cause, with the files that it affects and the next step. */
export function ProblemsPage() {
  const state = clusterState.value;
  const kinds = state?.sentences.map(({ kind }) => kind).join();
  const answer = useAnswer(() => getJson<Health>('/problems?limit=500'), ['', useTicks(READ_EVERY_MS), kinds]);
  const value = outdated.value ? undefined : answer.value;
  // Only a leader can list files. Without one, the causes are still known.
  const causes =
    value?.causes ??
    state?.sentences.filter(({ advice }) => advice !== null).map((each) => ({ ...each, ...NO_FILES })) ??
    [];
  const known = overview.value?.blocksKnown === true;
  return (
    <div class="page readable">
      <header class="page-title">
        <h1>Problems</h1>
        <p class="muted">{causes.length === 0 ? '' : `${counted(causes.length, 'cause')}, most severe first`}</p>
      </header>
      {value && known && causes.length === 0 && <Verdict level="ok">No file has a problem.</Verdict>}
      {causes.length > 0 && (
        <ul class="problems">
          {causes.map((cause) => (
            <Entry key={cause.kind} cause={cause} health={value} />
          ))}
        </ul>
      )}
      {answer.failure !== undefined && <p class="muted">The affected files cannot be listed now. {answer.failure}</p>}
      {value && !known && (
        <Verdict level="warning">
          More files may be affected than is known yet. The <a href="/">overview</a> says why.
        </Verdict>
      )}
    </div>
  );
}

function Verdict({ level, children }: { readonly level: Level; readonly children: ComponentChildren }) {
  return (
    <p class="verdict">
      <LevelPicture level={level} size={20} />
      <span>{children}</span>
    </p>
  );
}

function Entry({ cause, health }: { readonly cause: Cause; readonly health: Health | undefined }) {
  const { kind, level, advice, blocks, files, unreadableFiles } = cause;
  const problems = health?.problems.filter((problem) => problem.cause === kind) ?? [];
  const atLeast = health?.causesComplete ? '' : 'at least ';
  return (
    <li>
      <LevelPicture level={level} size={20} />
      <div>
        <h2>{sentenceText(cause)}</h2>
        {files > 0 && (
          <p>
            This affects {atLeast}
            {counted(files, 'file')} ({counted(blocks, 'block')}).{' '}
            {unreadableFiles > 0 && <strong class="level-danger">{countText(unreadableFiles)} cannot be read.</strong>}
            {unreadableFiles === 0 && atLeast === '' && 'All data is still readable.'}
          </p>
        )}
        {advice !== null && <NextStepText advice={advice} />}
        {files > 0 && <Files cause={cause} problems={problems} />}
      </div>
    </li>
  );
}

function Files({ cause, problems }: { readonly cause: Cause; readonly problems: readonly Problem[] }) {
  // The worst problem of a file comes first.
  const listed = problems.filter(({ path }, index) => problems.findIndex((other) => other.path === path) === index);
  const unlisted = cause.files - listed.length;
  return (
    <details open={cause.files <= FEW_FILES}>
      <summary>Affected files</summary>
      <ul class="affected">
        {listed.map((problem) => (
          <li key={problem.path}>
            <a href={`/files${encodePath(problem.path)}`}>{problem.path}</a> <Mark problem={problem} />
            {(problem.level === 'danger' || listed.length <= FEW_FILES) && (
              <p class="muted happened">{problem.happened}</p>
            )}
          </li>
        ))}
      </ul>
      {unlisted > 0 && (
        <p class="muted">
          {countText(unlisted)} more: the list is truncated, or you lack permission to see them. A superuser can see all
          files.
        </p>
      )}
      {cause.unreadableFiles > 0 && (
        <>
          <p>If a file is permanently lost, restore it from a copy, or move its remaining blocks to /lost+found:</p>
          <Command text="rfs fsck PATH -move" />
        </>
      )}
    </details>
  );
}
