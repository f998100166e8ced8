import type { ComponentChildren } from 'preact';
import { change, warningsOf } from '../api/index.js';
import { useAnswer } from './answer.js';
import { Dialog } from './dialog.jsx';

interface ChangeDialogProps {
  readonly title: string;
  readonly action: string;
  /** Where the request goes below /api/v1. */
  readonly path: string;
  readonly body: object;
  readonly done: () => void;
  readonly children: ComponentChildren;
}

/** Asks before a change of the cluster, and says what the namenode thinks would go wrong. */
export function ChangeDialog({ title, action, path, body, done, children }: ChangeDialogProps) {
  const { value: warnings = [], failure } = useAnswer(() => warningsOf(path, body), [path]);
  const run = async () => {
    await change(path, body);
    done();
  };
  return (
    <Dialog title={title} action={action} danger={warnings.length > 0} run={run}>
      {children}
      {(failure === undefined ? warnings : [failure]).map((warning) => (
        <p key={warning} class="failure">
          {warning}
        </p>
      ))}
    </Dialog>
  );
}
