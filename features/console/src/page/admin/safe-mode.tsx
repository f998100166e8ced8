import type { Overview } from '../api/index.js';
import { superuserOnly } from '../api/index.js';
import { Button, ChangeDialog, notify, showDialog } from '../parts/index.js';

/** Safe mode, in which the namespace is read-only. */
export function SafeMode({ state }: { readonly state: Overview['safeMode'] }) {
  const on = state !== null;
  const ask = () =>
    showDialog(
      <ChangeDialog
        title={on ? 'Leave safe mode?' : 'Enter safe mode?'}
        action={on ? 'Leave safe mode' : 'Enter safe mode'}
        path="/safemode"
        body={{ on: !on }}
        done={() => notify(on ? 'The file system is writable again.' : 'Safe mode is on.')}
      >
        <p>
          {on
            ? 'The file system becomes writable immediately.'
            : 'The file system is read-only until safe mode is turned off.'}
        </p>
      </ChangeDialog>,
    );
  return (
    <section class="admin-line" aria-labelledby="safe-mode-title">
      <div>
        <h2 id="safe-mode-title">Safe mode</h2>
        <p class={on ? 'level-warning' : 'muted'}>
          {state?.text ?? 'Safe mode is off. In safe mode, the file system is read-only.'}
        </p>
      </div>
      <Button refusal={superuserOnly()} onClick={ask}>
        {on ? 'Leave safe mode' : 'Enter safe mode'}
      </Button>
    </section>
  );
}
