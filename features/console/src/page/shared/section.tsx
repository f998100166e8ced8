import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { errorMessageOf } from '../api/index.js';

interface SectionProps {
  readonly title: string;
  /** Shown beside the title, also while the section is collapsed. */
  readonly summary?: ComponentChildren;
  readonly open?: boolean;
  readonly children: ComponentChildren;
}

/** A collapsible section of a panel. */
export function CollapsibleSection({ title, summary, open, children }: SectionProps) {
  return (
    <details class="section" open={open}>
      <summary>
        <h3>{title}</h3>
        <span class="muted">{summary}</span>
      </summary>
      <div class="section-body">{children}</div>
    </details>
  );
}

interface SmallFormProps {
  readonly action: string;
  readonly disabled?: boolean;
  readonly danger?: boolean;
  /** Why the user may not save it. The fields still show their values. */
  readonly refusal?: string | undefined;
  readonly run: () => Promise<unknown>;
  readonly children?: ComponentChildren;
}

/** A small form with a save button. Errors are shown below it. */
export function InlineSaveForm({ action, disabled, danger, refusal, run, children }: SmallFormProps) {
  const [busy, setBusy] = useState(false);
  const [failure, setFailure] = useState<string>();
  const submit = async (event: Event) => {
    event.preventDefault();
    setBusy(true);
    try {
      await run();
      setFailure(undefined);
    } catch (error) {
      setFailure(errorMessageOf(error));
    }
    setBusy(false);
  };
  return (
    <form class="small-form" onSubmit={submit}>
      <fieldset disabled={refusal !== undefined}>{children}</fieldset>
      <button type="submit" disabled={busy || disabled || refusal !== undefined} class={danger ? 'danger' : undefined}>
        {action}
      </button>
      {refusal !== undefined && <p class="muted">{refusal}</p>}
      {failure !== undefined && (
        <p class="failure" role="alert">
          {failure}
        </p>
      )}
    </form>
  );
}
