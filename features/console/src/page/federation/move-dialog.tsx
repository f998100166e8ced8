import { useState } from 'preact/hooks';
import { change, type Federation } from '../api/index.js';
import { Dialog } from '../parts/index.js';

const EFFECTS = {
  move: 'Mount points below it stay where they are.',
  spread: 'Its entries are divided by the hash of their names. Then it cannot have quotas or snapshots.',
  merge: 'It and all mount points below it go to the owner of its parent.',
};

interface MoveDialogProps {
  readonly federation: Federation;
  readonly path: string;
  readonly done: () => void;
}

/** Asks which directory shall go where. */
export function MoveDialog({ federation: { nameservices, mountPoints }, path: given, done }: MoveDialogProps) {
  const [path, setPath] = useState(given);
  const owner = mountPoints.find((each) => each.path === (given || '/'))?.owners[0]?.nameservice;
  const [choice, setChoice] = useState(`move ${nameservices.find(({ name }) => name !== owner)?.name}`);
  const [kind, nameservice] = choice.split(' ') as [keyof typeof EFFECTS, string?];
  const run = () => change('/federation/moves', { kind, path, nameservice }).then(done);
  return (
    <Dialog title="Move a directory" action="Move" disabled={!path.startsWith('/')} run={run}>
      <label>
        Directory
        <input value={path} placeholder="/warehouse" onInput={(event) => setPath(event.currentTarget.value)} />
      </label>
      <label>
        Where to
        <select value={choice} onChange={(event) => setChoice(event.currentTarget.value)}>
          {nameservices.map(({ name }) => (
            <option key={name} value={`move ${name}`}>
              {name}
            </option>
          ))}
          <option value="spread">Spread over all nameservices</option>
          <option value="merge">Merge into its parent</option>
        </select>
      </label>
      <p class="muted">{EFFECTS[kind]} Clients go on using it, and no block is copied.</p>
    </Dialog>
  );
}
