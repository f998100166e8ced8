import { clusterHealth, currentRoute, formatStatusMessage, SeverityIcon } from '../shared/index.js';

/** The cluster's health in one line: the most severe condition and its cause. The overview page has the details. */
export function HealthBar() {
  const state = clusterHealth.value;
  if (currentRoute.value === '/') return null;
  if (state === undefined) return <aside class="health-bar" aria-label="Health" />;
  const worst = state.sentences.find(({ level }) => level === state.level);
  const cause = state.sentences.find(({ advice }) => advice !== null);
  const text = [...new Set([worst, cause])].flatMap((each) => (each ? [formatStatusMessage(each)] : [])).join(' ');
  return (
    <aside class={`health-bar ${state.level}`} aria-label="Health">
      <SeverityIcon level={state.level} size={16} />
      <span title={text}>{text}</span>
      {state.level !== 'ok' && currentRoute.value !== '/problems' && <a href="/problems">What to do</a>}
    </aside>
  );
}
