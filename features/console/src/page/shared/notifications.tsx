import { signal } from '@preact/signals';
import { X } from 'lucide-preact';
import { errorMessageOf } from '../api/index.js';

interface Notice {
  readonly id: number;
  readonly text: string;
  readonly failed: boolean;
  readonly action?: { readonly text: string; run(): Promise<unknown> } | undefined;
}

const SHOWN_MS = 8000;

const notices = signal<readonly Notice[]>([]);
let lastId = 0;

/** Shows a notification for a few seconds, with an undo action if there is one. */
export function showNotification(text: string, action?: Notice['action']): void {
  const id = add({ text, failed: false, action });
  setTimeout(() => drop(id), SHOWN_MS);
}

/** Shows an error notification until the user dismisses it. */
function notifyFailure(error: unknown): void {
  add({ text: errorMessageOf(error), failed: true });
}

/** Runs the action of a button, and shows a notification if it fails. */
export function runAndNotifyOnError(work: () => Promise<unknown>): void {
  work().catch(notifyFailure);
}

function add(notice: Omit<Notice, 'id'>): number {
  const id = ++lastId;
  notices.value = [...notices.value, { ...notice, id }];
  return id;
}

function drop(id: number): void {
  notices.value = notices.value.filter((notice) => notice.id !== id);
}

/** The container of the notifications, which screen readers announce. */
export function NotificationHost() {
  return (
    <div class="notices" role="status">
      {notices.value.map(({ id, text, failed, action }) => (
        <div key={id} class={failed ? 'notice failed' : 'notice'}>
          <span>{text}</span>
          {action !== undefined && (
            <button
              type="button"
              onClick={() => {
                drop(id);
                runAndNotifyOnError(action.run);
              }}
            >
              {action.text}
            </button>
          )}
          <button type="button" class="quiet" aria-label="Close" onClick={() => drop(id)}>
            <X size={16} />
          </button>
        </div>
      ))}
    </div>
  );
}
