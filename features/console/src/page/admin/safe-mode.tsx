import type { Overview } from '../api/index.js';
import { superuserOnly } from '../api/index.js';
import { Button, ChangeDialog, notify, showDialog } from '../parts/index.js';

/** Safe mode: everybody may read, nobody may change anything. */
export function SafeMode({ state }: { readonly state: Overview['safeMode'] }) {
  const on = state !== null;
  const ask = () =>
    showDialog(
      <ChangeDialog
        title={on ? 'Leave safe mode?' : 'Turn safe mode on?'}
        action={on ? 'Leave it' : 'Turn it on'}
        path="/safemode"
        body={{ on: !on }}
        done={() => notify(on ? 'Files can be changed again.' : 'Safe mode is on.')}
      >
        <p>{on ? 'Files can be changed again at once.' : 'Nobody can write or delete until it is turned off.'}</p>
      </ChangeDialog>,
    );
  return (
    <section class="admin-line" aria-labelledby="safe-mode-title">
      <div>
        <h2 id="safe-mode-title">Safe mode</h2>
        <p class={on ? 'level-warning' : 'muted'}>
          {state?.text ?? 'It is off. While it is on everybody can read, and nobody can change anything.'}
        </p>
      </div>
      <Button refusal={superuserOnly()} onClick={ask}>
        {on ? 'Leave safe mode' : 'Turn it on'}
      </Button>
    </section>
  );
}
