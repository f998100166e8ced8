import { useState } from 'preact/hooks';
import { type FederationStatus, postJson } from '../api/index.js';
import { Dialog } from '../shared/index.js';

const EFFECTS = {
  move: 'Mount points below the directory do not move.',
  spread: 'The entries are distributed by the hash of their names. A spread directory cannot have quotas or snapshots.',
  merge: 'The directory and all mount points below it move to the nameservice that owns its parent.',
};

interface MoveDialogProps {
  readonly federation: FederationStatus;
  readonly path: string;
  readonly done: () => void;
}

/** Prompts for the directory to move and its destination. */
export function SubtreeMoveDialog({ federation: { nameservices, mountPoints }, path: given, done }: MoveDialogProps) {
  const [path, setPath] = useState(given);
  const owner = mountPoints.find((each) => each.path === (given || '/'))?.owners[0]?.nameservice;
  const [choice, setChoice] = useState(`move ${nameservices.find(({ name }) => name !== owner)?.name}`);
  const [kind, nameservice] = choice.split(' ') as [keyof typeof EFFECTS, string?];
  const run = () => postJson('/federation/moves', { kind, path, nameservice }).then(done);
  return (
    <Dialog title="Move a directory" action="Move" disabled={!path.startsWith('/')} run={run}>
      <label>
        Directory
        <input value={path} placeholder="/warehouse" onInput={(event) => setPath(event.currentTarget.value)} />
      </label>
      <label>
        Destination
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
      <p class="muted">{EFFECTS[kind]} The directory stays available, and no block is copied.</p>
    </Dialog>
  );
}
