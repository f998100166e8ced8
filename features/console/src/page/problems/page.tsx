import type { ComponentChildren } from 'preact';
import {
  encodePath,
  type FileHealthProblem,
  getJson,
  isOverviewStale,
  liveOverview,
  type ProblemCause,
  type ProblemReport,
  type Severity,
} from '../api/index.js';
import {
  CopyableCommand,
  clusterHealth,
  formatCount,
  formatCountWithNoun,
  formatStatusMessage,
  RemediationAdviceView,
  SeverityIcon,
  useRefreshTick,
  useRequest,
} from '../shared/index.js';
import { ProblemBadge } from './badges.jsx';

const READ_EVERY_MS = 5000;
/** Up to this many affected files are shown without expanding the entry. */
const FEW_FILES = 5;
const NO_FILES = { blocks: 0, files: 0, unreadableFiles: 0 };

/** What is wrong: one entry for each cause, with the files that it affects and the next step. */
export function ProblemsPage() {
  const state = clusterHealth.value;
  const kinds = state?.sentences.map(({ kind }) => kind).join();
  const response = useRequest(
    () => getJson<ProblemReport>('/problems?limit=500'),
    ['', useRefreshTick(READ_EVERY_MS), kinds],
  );
  const value = isOverviewStale.value ? undefined : response.value;
  // Only a leader can list files. Without one, the causes are still known.
  const causes =
    value?.causes ??
    state?.sentences.filter(({ advice }) => advice !== null).map((each) => ({ ...each, ...NO_FILES })) ??
    [];
  const known = liveOverview.value?.blocksKnown === true;
  return (
    <div class="page readable">
      <header class="page-title">
        <h1>Problems</h1>
        <p class="muted">
          {causes.length === 0 ? '' : `${formatCountWithNoun(causes.length, 'cause')}, most severe first`}
        </p>
      </header>
      {value && known && causes.length === 0 && <Verdict level="ok">No file has a problem.</Verdict>}
      {causes.length > 0 && (
        <ul class="problems">
          {causes.map((cause) => (
            <Entry key={cause.kind} cause={cause} health={value} />
          ))}
        </ul>
      )}
      {response.failure !== undefined && (
        <p class="muted">The affected files cannot be listed now. {response.failure}</p>
      )}
      {value && !known && (
        <Verdict level="warning">
          More files may be affected than is known yet. The <a href="/">overview</a> says why.
        </Verdict>
      )}
    </div>
  );
}

function Verdict({ level, children }: { readonly level: Severity; readonly children: ComponentChildren }) {
  return (
    <p class="verdict">
      <SeverityIcon level={level} size={20} />
      <span>{children}</span>
    </p>
  );
}

function Entry({ cause, health }: { readonly cause: ProblemCause; readonly health: ProblemReport | undefined }) {
  const { kind, level, advice, blocks, files, unreadableFiles } = cause;
  const problems = health?.problems.filter((problem) => problem.cause === kind) ?? [];
  const atLeast = health?.causesComplete ? '' : 'at least ';
  return (
    <li>
      <SeverityIcon level={level} size={20} />
      <div>
        <h2>{formatStatusMessage(cause)}</h2>
        {files > 0 && (
          <p>
            This affects {atLeast}
            {formatCountWithNoun(files, 'file')} ({formatCountWithNoun(blocks, 'block')}).{' '}
            {unreadableFiles > 0 && (
              <strong class="level-danger">{formatCount(unreadableFiles)} cannot be read.</strong>
            )}
            {unreadableFiles === 0 && atLeast === '' && 'All data is still readable.'}
          </p>
        )}
        {advice !== null && <RemediationAdviceView advice={advice} />}
        {files > 0 && <Files cause={cause} problems={problems} />}
      </div>
    </li>
  );
}

function Files({ cause, problems }: { readonly cause: ProblemCause; readonly problems: readonly FileHealthProblem[] }) {
  // The worst problem of a file comes first.
  const listed = problems.filter(({ path }, index) => problems.findIndex((other) => other.path === path) === index);
  const unlisted = cause.files - listed.length;
  return (
    <details open={cause.files <= FEW_FILES}>
      <summary>Affected files</summary>
      <ul class="affected">
        {listed.map((problem) => (
          <li key={problem.path}>
            <a href={`/files${encodePath(problem.path)}`}>{problem.path}</a> <ProblemBadge problem={problem} />
            {(problem.level === 'danger' || listed.length <= FEW_FILES) && (
              <p class="muted happened">{problem.happened}</p>
            )}
          </li>
        ))}
      </ul>
      {unlisted > 0 && (
        <p class="muted">
          {formatCount(unlisted)} more: the list is truncated, or you lack permission to see them. A superuser can see
          all files.
        </p>
      )}
      {cause.unreadableFiles > 0 && (
        <>
          <p>If a file is permanently lost, restore it from a copy, or move its remaining blocks to /lost+found:</p>
          <CopyableCommand text="rfs fsck PATH -move" />
        </>
      )}
    </details>
  );
}
