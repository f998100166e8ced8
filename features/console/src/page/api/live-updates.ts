import { computed, effect, signal } from '@preact/signals';
import { failOverToLiveNamenode, namenodeOrigin, setKnownNamenodes } from './namenode-failover.js';
import type { ClusterOverview, MetricsSample } from './response-types.js';
import { credentialsModeFor, needsLogin } from './session.js';

/** The latest cluster overview; undefined before the first response. */
export const liveOverview = signal<ClusterOverview | undefined>(undefined);
/** True with more than one nameservice. */
export const isFederated = computed(() => typeof liveOverview.value?.nameservice === 'string');
/** True while no updates arrive, so that `overview` may be stale. */
export const isOverviewStale = signal(false);
/** The newest measurement. */
export const latestMetricsSample = signal<MetricsSample | undefined>(undefined);
/** Incremented when a datanode is added, is removed or changes state. */
export const datanodeChangeCounter = signal(0);

/** Samples arrive every two seconds. A namenode that is silent for this long is considered unresponsive. */
const SILENCE_MS = 6000;
const PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 15_000;

/** Subscribes to the updates of the current namenode, across failovers, for the lifetime of the page. */
export function subscribeToLiveUpdates(): void {
  void readFirst();
  let pauseMs = PAUSE_MS;
  effect(() => {
    if (needsLogin.value) return undefined;
    const from = namenodeOrigin.value;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let events: EventSource | undefined;
    const noteActivity = () => {
      isOverviewStale.value = false;
      pauseMs = PAUSE_MS;
      clearTimeout(timer);
      timer = setTimeout(failed, SILENCE_MS);
    };
    const failed = () => {
      isOverviewStale.value = true;
      events?.close();
      clearTimeout(timer);
      // If the namenode does not recover, this effect runs again with another namenode.
      void failOverToLiveNamenode(from).then(() => {
        if (events === undefined || namenodeOrigin.peek() !== from) return;
        timer = setTimeout(open, pauseMs);
        pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
      });
    };
    const open = () => {
      const source = new EventSource(`${from}/api/v1/events`, {
        withCredentials: credentialsModeFor(from) === 'include',
      });
      events = source;
      source.onerror = failed;
      timer = setTimeout(failed, SILENCE_MS);
      source.addEventListener('overview', ({ data }) => {
        noteActivity();
        show(JSON.parse(data) as ClusterOverview);
      });
      source.addEventListener('sample', ({ data }) => {
        noteActivity();
        latestMetricsSample.value = JSON.parse(data) as MetricsSample;
      });
      source.addEventListener('datanodes', () => {
        datanodeChangeCounter.value++;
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
  const response = await fetch(FIRST).catch(() => undefined);
  if (response?.ok !== true) return;
  const found = (await response.json()) as ClusterOverview;
  if (liveOverview.peek() === undefined) show(found);
}

function show(found: ClusterOverview): void {
  liveOverview.value = found;
  setKnownNamenodes(found.namenodes.flatMap(({ role, url }) => (role === 'namenode' && url !== null ? [url] : [])));
}
