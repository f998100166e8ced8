import type { ComponentChildren } from 'preact';
import { fetchDryRunWarnings, postJson } from '../api/index.js';
import { Dialog } from './dialog.jsx';
import { useRequest } from './use-request.js';

interface ChangeDialogProps {
  readonly title: string;
  readonly action: string;
  /** The request path, relative to /api/v1. */
  readonly path: string;
  readonly body: object;
  readonly done: () => void;
  readonly children: ComponentChildren;
}

/** A confirmation dialog for a change of the cluster, with the namenode's warnings. */
export function ConfirmChangeDialog({ title, action, path, body, done, children }: ChangeDialogProps) {
  const { value: warnings = [], failure } = useRequest(() => fetchDryRunWarnings(path, body), [path]);
  const run = async () => {
    await postJson(path, body);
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
