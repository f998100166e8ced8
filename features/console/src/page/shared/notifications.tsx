import { signal } from '@preact/signals';
import { X } from 'lucide-preact';
import { errorMessageOf } from '../api/index.js';

/** A button of a notification, which undoes what the notification reports. */
export interface NotificationAction {
  readonly text: string;
  run(): Promise<unknown>;
}

interface Notice {
  readonly id: number;
  readonly text: string;
  readonly failed: boolean;
  readonly action?: NotificationAction | undefined;
}

const SHOWN_MS = 8000;

const notices = signal<readonly Notice[]>([]);
let lastId = 0;

/** Shows a notification for a few seconds, with an undo action if there is one. */
export function showNotification(text: string, action?: NotificationAction): void {
  const id = add({ text, failed: false, action });
  setTimeout(() => drop(id), SHOWN_MS);
}

/** Shows an error notification until the user dismisses it. */
export function showFailureNotification(text: string, action?: NotificationAction): void {
  add({ text, failed: true, action });
}

/** Runs the action of a button, and shows a notification if it fails. */
export function runAndNotifyOnError(work: () => Promise<unknown>): void {
  work().catch((error) => showFailureNotification(errorMessageOf(error)));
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
