import { useState } from 'preact/hooks';
import type { Datanode } from '../api/index.js';
import { superuserOnly } from '../api/index.js';
import { Button, ChangeDialog, counted, showDialog } from '../parts/index.js';

type Action = 'decommission' | 'maintenance' | 'recommission';

const TEXTS: Record<Action, { readonly button: string; readonly title: string; readonly what: string }> = {
  decommission: {
    button: 'Decommission',
    title: 'Decommission',
    what: 'All blocks are copied elsewhere first. Then it may be switched off for good.',
  },
  maintenance: {
    button: 'Maintenance',
    title: 'Maintenance of',
    what: 'Its blocks stay there. Only blocks without another replica are copied first. Then you may switch it off for a while.',
  },
  recommission: {
    button: 'Back into service',
    title: 'Back into service:',
    what: 'It is used like any other again.',
  },
};

interface ActionsProps {
  readonly nodes: readonly Datanode[];
  readonly done: () => void;
}

/** What can be done with the chosen datanodes. */
export function ChosenActions({ nodes, done }: ActionsProps) {
  if (nodes.length === 0)
    return <span class="muted">Select datanodes to decommission them, or to put them back in service.</span>;
  const allServe = nodes.every(({ admin }) => admin === 'in-service');
  const actions: readonly Action[] = allServe ? ['decommission', 'maintenance'] : ['recommission'];
  return (
    <>
      {actions.map((action) => (
        <Button
          key={action}
          refusal={superuserOnly()}
          onClick={() => showDialog(<ActionDialog action={action} nodes={nodes} done={done} />)}
        >
          {TEXTS[action].button}
        </Button>
      ))}
      <span class="muted">{counted(nodes.length, 'datanode')} chosen</span>
    </>
  );
}

const HOUR_MS = 3_600_000;

/** Host and port: one host may have several. */
function placeOf({ hostName, name }: Datanode): string {
  return hostName + name.slice(name.lastIndexOf(':'));
}

function ActionDialog({ action, nodes, done }: ActionsProps & { readonly action: Action }) {
  const [hours, setHours] = useState('4');
  const { title, what, button } = TEXTS[action];
  const [first] = nodes;
  const who = nodes.length > 1 || first === undefined ? counted(nodes.length, 'datanode') : placeOf(first);
  const until = action === 'maintenance' && hours !== '' ? { untilMs: Date.now() + Number(hours) * HOUR_MS } : {};
  const body = { action, datanodes: nodes.map(({ name }) => name), ...until };
  return (
    <ChangeDialog title={`${title} ${who}`} action={button} path="/datanodes" body={body} done={done}>
      <p>{what}</p>
      {action === 'maintenance' && (
        <label>
          Hours, or nothing for as long as it takes
          <input type="number" min={1} value={hours} onInput={(event) => setHours(event.currentTarget.value)} />
        </label>
      )}
    </ChangeDialog>
  );
}
