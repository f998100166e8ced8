import { useState } from 'preact/hooks';
import { encodePath, getJson, type Space } from '../api/index.js';
import { Bar, Crumbs, counted, join, pathOf, sizeText, useAnswer } from '../parts/index.js';
import { AGES, type Coloring, ownersOf } from './colors.js';
import { SpaceMap } from './map.jsx';
import { Quotas } from './quotas.jsx';
import { type By, sizeOf } from './tiles.js';

const SHOWN = 100;
const LISTED = 14;

/** The space usage page: a treemap of a directory's contents. */
export function SpacePage() {
  const path = pathOf('/space');
  const [by, setBy] = useState<By>('bytes');
  const [colors, setColors] = useState<Coloring['of']>('owner');
  const about = new URLSearchParams({ path, by, top: String(SHOWN), depth: '2' });
  const { value: space, failure } = useAnswer(() => getJson<Space>(`/space?${about}`), [path, by]);
  const coloring: Coloring =
    colors === 'age' ? { of: 'age' } : { of: 'owner', owners: ownersOf(space?.children ?? []) };
  return (
    <div class="page">
      <header class="page-title">
        <Crumbs path={path} page="/space" />
        {space !== undefined && <p class="muted">{summaryOf(space)}</p>}
      </header>
      {failure !== undefined && <p class="failure">{failure}</p>}
      {space?.partial && <p class="muted">Directories that you cannot read are not counted.</p>}
      <div class="toolbar">
        <Choice label="Size by" now={by} choose={setBy} of={{ bytes: 'Space consumed', files: 'Number of files' }} />
        <Choice label="Colour by" now={colors} choose={setColors} of={{ owner: 'Owner', age: 'Age' }} />
        <Legend coloring={coloring} />
      </div>
      {space !== undefined && sizeOf(space, by) === 0 && (
        <p class="empty">No readable entry in this directory uses any space.</p>
      )}
      {space !== undefined && sizeOf(space, by) > 0 && (
        <div class="space">
          <SpaceMap space={space} by={by} coloring={coloring} />
          <Largest space={space} by={by} />
        </div>
      )}
      <Quotas path={path} />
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

function Legend({ coloring }: { readonly coloring: Coloring }) {
  const entries =
    coloring.of === 'age'
      ? AGES.map(({ text }, index) => [`age-${index}`, text] as const)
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

function Largest({ space, by }: { readonly space: Space; readonly by: By }) {
  const total = sizeOf(space, by) || 1;
  return (
    <table class="largest">
      <caption>The largest entries</caption>
      <tbody>
        {space.children.slice(0, LISTED).map((child) => {
          const page = child.kind === 'directory' ? '/space' : '/files';
          const own = join(space.path, child.name);
          return (
            <tr key={child.name}>
              <th scope="row">
                <a href={`${page}${encodePath(own)}`}>{child.name}</a>
              </th>
              <td class="number">{by === 'bytes' ? sizeText(child.spaceBytes) : counted(sizeOf(child, by), 'name')}</td>
              <td>{child.spaceBytes === null ? 'not readable' : <Bar share={sizeOf(child, by) / total} part />}</td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

function summaryOf({ spaceBytes, lengthBytes, files, directories }: Space): string {
  const names = `${counted(files ?? 0, 'file')} in ${counted(directories ?? 0, 'directory', 'directories')}`;
  return `${sizeText(spaceBytes)} consumed, ${sizeText(lengthBytes)} before replication, ${names}`;
}
