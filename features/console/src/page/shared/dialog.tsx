import { signal } from '@preact/signals';
import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { errorMessageOf } from '../api/index.js';

const shown = signal<VNode | undefined>(undefined);

/** Shows a dialog above the page; it closes itself by {@link closeDialog}. */
export function showDialog(dialog: VNode): void {
  shown.value = dialog;
}

function closeDialog(): void {
  shown.value = undefined;
}

/** Where the dialogs of the page appear. */
export function DialogHost() {
  return <>{shown.value}</>;
}

interface DialogProps {
  readonly title: string;
  readonly children: ComponentChildren;
  /** The label of the confirm button. */
  readonly action: string;
  /** True for a destructive action. */
  readonly danger?: boolean;
  readonly disabled?: boolean;
  /** Performs the action. If it throws, the error is shown and the dialog stays open. */
  readonly run: () => Promise<unknown> | undefined;
}

/** A dialog with one action. Escape and Cancel change nothing. */
export function Dialog({ title, children, action, danger, disabled, run }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  const id = useId();
  const [busy, setBusy] = useState(false);
  const [failure, setFailure] = useState<string>();
  useEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  const submit = async (event: Event) => {
    event.preventDefault();
    setBusy(true);
    setFailure(undefined);
    try {
      await run();
      closeDialog();
    } catch (error) {
      setFailure(errorMessageOf(error));
      setBusy(false);
    }
  };
  return (
    <dialog ref={element} aria-labelledby={id} onCancel={closeDialog}>
      <form onSubmit={submit}>
        <h2 id={id}>{title}</h2>
        <div class="dialog-body">{children}</div>
        {failure !== undefined && (
          <p class="failure" role="alert">
            {failure}
          </p>
        )}
        <div class="dialog-actions">
          <button type="button" onClick={closeDialog}>
            Cancel
          </button>
          <button type="submit" class={danger ? 'danger' : 'primary'} disabled={busy || disabled}>
            {busy ? 'Loading…' : action}
          </button>
        </div>
      </form>
    </dialog>
  );
}
