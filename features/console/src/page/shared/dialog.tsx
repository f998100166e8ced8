import { signal } from '@preact/signals';
import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { errorMessageOf } from '../api/index.js';
import { showFailureNotification, showNotification } from './notifications.jsx';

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
  readonly run: (cancel: AbortSignal) => Promise<unknown> | undefined;
  /** True if `run` obeys its signal, and then reports what it has done. */
  readonly isCancellable?: boolean | undefined;
}

/** A dialog with one action. Escape and Cancel close it. If the action has begun, a notification reports its outcome. */
export function Dialog({ title, children, action, danger, disabled, run, isCancellable }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  const id = useId();
  const [cancelled] = useState(() => new AbortController());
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
      await run(cancelled.signal);
      if (!cancelled.signal.aborted) closeDialog();
      else if (!isCancellable) showNotification(`It was too late to cancel. "${action}" has been carried out.`);
    } catch (error) {
      if (cancelled.signal.aborted) showFailureNotification(errorMessageOf(error));
      setFailure(errorMessageOf(error));
      setBusy(false);
    }
  };
  const cancel = (): void => {
    cancelled.abort();
    closeDialog();
  };
  return (
    <dialog ref={element} aria-labelledby={id} onCancel={cancel}>
      <form onSubmit={submit}>
        <h2 id={id}>{title}</h2>
        <div class="dialog-body">{children}</div>
        {failure !== undefined && (
          <p class="failure" role="alert">
            {failure}
          </p>
        )}
        <div class="dialog-actions">
          <button type="button" onClick={cancel}>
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
