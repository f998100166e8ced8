import { signal } from '@preact/signals';
import { Monitor, Moon, Sun } from 'lucide-preact';

const THEMES = { system: 'dark', dark: 'light', light: 'system' } as const;
type Theme = keyof typeof THEMES;
const PICTURES = { system: Monitor, dark: Moon, light: Sun };
const KEY = 'rfs.theme';

const stored = localStorage.getItem(KEY);
const theme = signal<Theme>(stored !== null && stored in THEMES ? (stored as Theme) : 'system');
theme.subscribe((chosen) => {
  document.documentElement.dataset.theme = chosen;
});

/** A button that cycles through the system, dark and light themes. */
export function ThemeSwitch() {
  const Picture = PICTURES[theme.value];
  const next = THEMES[theme.value];
  return (
    <button
      type="button"
      class="quiet"
      aria-label={`Theme: ${theme.value}. Change to ${next}`}
      title={`Theme: ${theme.value}`}
      onClick={() => {
        localStorage.setItem(KEY, next);
        theme.value = next;
      }}
    >
      <Picture size={18} />
    </button>
  );
}
