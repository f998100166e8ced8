import { computed, effect, signal } from '@preact/signals';
import { goOn, knowNamenodes, origin } from './namenodes.js';
import { credentialsFor, needsLogin } from './session.js';
import type { Overview, Sample } from './shapes.js';

/** The latest cluster overview; undefined before the first response. */
export const overview = signal<Overview | undefined>(undefined);
/** True with more than one nameservice. */
export const isFederated = computed(() => typeof overview.value?.nameservice === 'string');
/** True while no updates arrive, so that `overview` may be stale. */
export const outdated = signal(false);
/** The newest measurement. */
export const sample = signal<Sample | undefined>(undefined);
/** Incremented when a datanode is added, is removed or changes state. */
export const datanodeChanges = signal(0);

/** Samples arrive every two seconds. A namenode that is silent for this long is considered unresponsive. */
const SILENCE_MS = 6000;
const PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 15_000;

/** Subscribes to the updates of the current namenode, across failovers, for the lifetime of the page. */
export function listen(): void {
  void readFirst();
  let pauseMs = PAUSE_MS;
  effect(() => {
    if (needsLogin.value) return undefined;
    const from = origin.value;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let events: EventSource | undefined;
    const heard = () => {
      outdated.value = false;
      pauseMs = PAUSE_MS;
      clearTimeout(timer);
      timer = setTimeout(failed, SILENCE_MS);
    };
    const failed = () => {
      outdated.value = true;
      events?.close();
      clearTimeout(timer);
      // If the namenode does not recover, this effect runs again with another namenode.
      void goOn(from).then(() => {
        if (events === undefined || origin.peek() !== from) return;
        timer = setTimeout(open, pauseMs);
        pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
      });
    };
    const open = () => {
      const source = new EventSource(`${from}/api/v1/events`, { withCredentials: credentialsFor(from) === 'include' });
      events = source;
      source.onerror = failed;
      timer = setTimeout(failed, SILENCE_MS);
      source.addEventListener('overview', ({ data }) => {
        heard();
        show(JSON.parse(data) as Overview);
      });
      source.addEventListener('sample', ({ data }) => {
        heard();
        sample.value = JSON.parse(data) as Sample;
      });
      source.addEventListener('datanodes', () => {
        datanodeChanges.value++;
      });
    };
    open();
    return () => {
      events?.close();
      events = undefined;
      clearTimeout(timer);
    };
  });
}

/** The HTML head preloads this URL, so that the response is available when this code runs. */
const FIRST = '/api/v1/overview';

/** Fetches the first overview without waiting for the event stream. Failures are reported by the event stream. */
async function readFirst(): Promise<void> {
  const answer = await fetch(FIRST).catch(() => undefined);
  if (answer?.ok !== true) return;
  const found = (await answer.json()) as Overview;
  if (overview.peek() === undefined) show(found);
}

function show(found: Overview): void {
  overview.value = found;
  knowNamenodes(found.namenodes.flatMap(({ role, url }) => (role === 'namenode' && url !== null ? [url] : [])));
}
