import { clusterState, LevelPicture, route, sentenceText } from '../parts/index.js';

/** The cluster's health in one line: the most severe condition and its cause. The overview page has the details. */
export function HealthBar() {
  const state = clusterState.value;
  if (route.value === '/') return null;
  if (state === undefined) return <aside class="health-bar" aria-label="Health" />;
  const worst = state.sentences.find(({ level }) => level === state.level);
  const cause = state.sentences.find(({ advice }) => advice !== null);
  const text = [...new Set([worst, cause])].flatMap((each) => (each ? [sentenceText(each)] : [])).join(' ');
  return (
    <aside class={`health-bar ${state.level}`} aria-label="Health">
      <LevelPicture level={state.level} size={16} />
      <span title={text}>{text}</span>
      {state.level !== 'ok' && route.value !== '/problems' && <a href="/problems">What to do</a>}
    </aside>
  );
}
