import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { showNotification } from './notifications.jsx';

export interface MenuItem {
  readonly text: string;
  readonly run: () => void;
  readonly danger?: boolean;
  /** The reason why the item is disabled for this user. */
  readonly refusal?: string | undefined;
}

interface MenuProps {
  /** What the button shows. */
  readonly children: ComponentChildren;
  /** The accessible name of a button that shows only an icon. */
  readonly label?: string;
  readonly items: readonly MenuItem[];
}

/** A button that opens a list of actions; arrows, Home, End and Escape work in it. */
export function Menu({ children, label, items }: MenuProps) {
  const [open, setOpen] = useState(false);
  const place = useRef<HTMLDivElement>(null);
  const id = useId();
  const entries = () => [...(place.current?.querySelectorAll<HTMLElement>('[role=menuitem]') ?? [])];
  useEffect(() => {
    if (!open) return undefined;
    entries()[0]?.focus();
    const closeOutside = (event: Event) => {
      if (!place.current?.contains(event.target as Node)) setOpen(false);
    };
    document.addEventListener('pointerdown', closeOutside);
    return () => document.removeEventListener('pointerdown', closeOutside);
  }, [open]);
  const close = () => {
    setOpen(false);
    place.current?.querySelector('button')?.focus();
  };
  const move = (event: KeyboardEvent) => {
    const all = entries();
    const at = all.indexOf(document.activeElement as HTMLElement);
    const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 }[event.key];
    if (event.key === 'Escape' || event.key === 'Tab') close();
    if (to === undefined) return;
    event.preventDefault();
    all.at(to % all.length)?.focus();
  };
  const refusal = items.every((item) => item.refusal !== undefined) ? items[0]?.refusal : undefined;
  return (
    <div class="menu" ref={place}>
      <button
        type="button"
        aria-haspopup="menu"
        aria-expanded={open}
        aria-controls={open ? id : undefined}
        aria-label={label}
        aria-disabled={refusal !== undefined}
        title={refusal}
        onClick={() => (refusal === undefined ? setOpen(!open) : showNotification(refusal))}
      >
        {children}
      </button>
      {open && (
        <div role="menu" id={id} tabIndex={-1} onKeyDown={move}>
          {items.map((item) => (
            <button
              key={item.text}
              type="button"
              role="menuitem"
              tabIndex={-1}
              class={item.danger ? 'danger' : undefined}
              aria-disabled={item.refusal !== undefined}
              title={item.refusal}
              onClick={() => {
                close();
                if (item.refusal === undefined) item.run();
                else showNotification(item.refusal);
              }}
            >
              {item.text}
            </button>
          ))}
        </div>
      )}
    </div>
  );
}
