import { useState } from 'preact/hooks';
import { type EffectiveSetting, getJson } from '../api/index.js';
import { formatCountWithNoun, useRequest } from '../shared/index.js';

/** The effective settings of the current namenode, and the source of each. */
export function NamenodeSettingsSection() {
  const [filter, setFilter] = useState('');
  const [all, setAll] = useState(false);
  type SettingsResponse = { readonly namenode: string; readonly settings: readonly EffectiveSetting[] };
  const { value, failure } = useRequest(() => getJson<SettingsResponse>('/settings'), ['']);
  const settings = value?.settings ?? [];
  const wanted = filter.trim().toLowerCase();
  const shown = settings.filter(
    ({ name, value: now, meaning, source }) =>
      (all || wanted !== '' || source !== 'default') && `${name} ${now} ${meaning}`.toLowerCase().includes(wanted),
  );
  return (
    <section aria-labelledby="settings-title">
      <h2 id="settings-title">Settings{value === undefined ? '' : ` of ${value.namenode}`}</h2>
      {failure !== undefined && <p class="failure">{failure}</p>}
      <div class="toolbar settings-bar">
        <input
          type="search"
          placeholder="Filter by name, value or description"
          aria-label="Filter by name, value or description"
          value={filter}
          onInput={(event) => setFilter(event.currentTarget.value)}
        />
        <label class="check">
          <input type="checkbox" checked={all} onChange={(event) => setAll(event.currentTarget.checked)} />
          Also show default values
        </label>
        <span class="count">{formatCountWithNoun(shown.length, 'setting')}</span>
      </div>
      <dl class="settings">
        {shown.map(({ name, value: now, default: usual, source, meaning }) => (
          <div key={name}>
            <dt>
              <code>{name}</code>
              <p class="muted">{meaning}</p>
            </dt>
            <dd>
              {now === null || now === '' ? (
                <i class="muted">{now === null ? 'not set' : 'empty'}</i>
              ) : (
                <code>{now}</code>
              )}
              <p class="muted">
                {source === 'default' ? 'The default' : `From ${source}`}
                {usual !== null && usual !== '' && usual !== now && `; the default is ${usual}`}
              </p>
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
