import { signal } from '@preact/signals';
import { X } from 'lucide-preact';
import { textOf } from '../api/index.js';

interface Notice {
  readonly id: number;
  readonly text: string;
  readonly failed: boolean;
  readonly action?: { readonly text: string; run(): Promise<unknown> } | undefined;
}

const SHOWN_MS = 8000;

const notices = signal<readonly Notice[]>([]);
let lastId = 0;

/** Tells for some seconds what was done, with a way back where there is one. */
export function notify(text: string, action?: Notice['action']): void {
  const id = add({ text, failed: false, action });
  setTimeout(() => drop(id), SHOWN_MS);
}

/** Tells what went wrong, until the reader has seen it. */
function notifyFailure(error: unknown): void {
  add({ text: textOf(error), failed: true });
}

/** Runs what a button does; a failure is told. */
export function attempt(work: () => Promise<unknown>): void {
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

/** Where notices appear, and are read out. */
export function NoticeHost() {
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
                attempt(action.run);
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
