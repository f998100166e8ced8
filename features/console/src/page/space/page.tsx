import { useState } from 'preact/hooks';
import { type DirectorySpaceUsage, encodePath, getJson } from '../api/index.js';
import {
  Breadcrumbs,
  filePathFromRoute,
  formatBytes,
  formatCountWithNoun,
  joinPath,
  UsageBar,
  useRequest,
} from '../shared/index.js';
import { FILE_AGE_BUCKETS, type TreemapColoring, topOwnersByUsage } from './colors.js';
import { DirectoryQuotaList } from './quotas.jsx';
import { SpaceTreemap } from './treemap.jsx';
import { type TreemapMetric, treemapWeightOf } from './treemap-layout.js';

const SHOWN = 100;
const LISTED = 14;

/** The space usage page: a treemap of a directory's contents. */
export function SpacePage() {
  const path = filePathFromRoute('/space');
  const [by, setBy] = useState<TreemapMetric>('bytes');
  const [colors, setColors] = useState<TreemapColoring['of']>('owner');
  const about = new URLSearchParams({ path, by, top: String(SHOWN), depth: '2' });
  const { value: space, failure } = useRequest(() => getJson<DirectorySpaceUsage>(`/space?${about}`), [path, by]);
  const coloring: TreemapColoring =
    colors === 'age' ? { of: 'age' } : { of: 'owner', owners: topOwnersByUsage(space?.children ?? []) };
  return (
    <div class="page">
      <header class="page-title">
        <Breadcrumbs path={path} page="/space" />
        {space !== undefined && <p class="muted">{summaryOf(space)}</p>}
      </header>
      {failure !== undefined && <p class="failure">{failure}</p>}
      {space?.partial && <p class="muted">Directories that you cannot read are not counted.</p>}
      <div class="toolbar">
        <Choice label="Size by" now={by} choose={setBy} of={{ bytes: 'Space consumed', files: 'Number of files' }} />
        <Choice label="Colour by" now={colors} choose={setColors} of={{ owner: 'Owner', age: 'Age' }} />
        <Legend coloring={coloring} />
      </div>
      {space !== undefined && treemapWeightOf(space, by) === 0 && (
        <p class="empty">No readable entry in this directory uses any space.</p>
      )}
      {space !== undefined && treemapWeightOf(space, by) > 0 && (
        <div class="space">
          <SpaceTreemap space={space} by={by} coloring={coloring} />
          <Largest space={space} by={by} />
        </div>
      )}
      <DirectoryQuotaList path={path} />
    </div>
  );
}

interface ChoiceProps<Key extends string> {
  readonly label: string;
  readonly now: Key;
  readonly choose: (key: Key) => void;
  readonly of: Readonly<Record<Key, string>>;
}

function Choice<Key extends string>({ label, now, choose, of }: ChoiceProps<Key>) {
  return (
    <fieldset class="switch" aria-label={label}>
      {(Object.entries(of) as [Key, string][]).map(([key, text]) => (
        <button key={key} type="button" aria-pressed={key === now} onClick={() => choose(key)}>
          {text}
        </button>
      ))}
    </fieldset>
  );
}

function Legend({ coloring }: { readonly coloring: TreemapColoring }) {
  const entries =
    coloring.of === 'age'
      ? FILE_AGE_BUCKETS.map(({ text }, index) => [`age-${index}`, text] as const)
      : coloring.owners.map((owner, index) => [`color-${index}`, owner] as const);
  return (
    <ul class="legend">
      {entries.map(([color, text]) => (
        <li key={color}>
          <i class={color} />
          {text}
        </li>
      ))}
    </ul>
  );
}

function Largest({ space, by }: { readonly space: DirectorySpaceUsage; readonly by: TreemapMetric }) {
  const total = treemapWeightOf(space, by) || 1;
  return (
    <table class="largest">
      <caption>The largest entries</caption>
      <tbody>
        {space.children.slice(0, LISTED).map((child) => {
          const page = child.kind === 'directory' ? '/space' : '/files';
          const own = joinPath(space.path, child.name);
          return (
            <tr key={child.name}>
              <th scope="row">
                <a href={`${page}${encodePath(own)}`}>{child.name}</a>
              </th>
              <td class="number">
                {by === 'bytes'
                  ? formatBytes(child.spaceBytes)
                  : formatCountWithNoun(treemapWeightOf(child, by), 'name')}
              </td>
              <td>
                {child.spaceBytes === null ? (
                  'not readable'
                ) : (
                  <UsageBar share={treemapWeightOf(child, by) / total} part />
                )}
              </td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

function summaryOf({ spaceBytes, lengthBytes, files, directories }: DirectorySpaceUsage): string {
  const names = `${formatCountWithNoun(files ?? 0, 'file')} in ${formatCountWithNoun(directories ?? 0, 'directory', 'directories')}`;
  return `${formatBytes(spaceBytes)} consumed, ${formatBytes(lengthBytes)} before replication, ${names}`;
}
