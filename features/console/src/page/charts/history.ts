import { useEffect, useState } from 'preact/hooks';
import { getJson, type History, sample } from '../api/index.js';
import { append, type Measurements, measurements } from './measurements.js';

export type Range = 'hour' | 'day' | 'month';

const POINTS = 360;
const READ_EVERY_MS = 60_000;

/** The metrics history, extended with new samples while the page is open; undefined before the first response. */
export function useHistory(range: Range): Measurements | undefined {
  const [found, setFound] = useState<Measurements & { readonly range: Range }>();
  useEffect(() => {
    let current = true;
    const read = async () => {
      const history = await getJson<History>(`/history?range=${range}&points=${POINTS}`);
      if (current) setFound({ ...measurements(history), range });
    };
    // The charts keep their data. The banner above the page reports the unresponsive namenode.
    const attempt = () => void read().catch(() => undefined);
    attempt();
    const timer = setInterval(attempt, READ_EVERY_MS);
    const stop = sample.subscribe((newest) => {
      // A namenode that finds no leader sends samples too, but these are not those of the cluster.
      if (range === 'hour' && newest !== undefined && newest.underReplicated !== null)
        setFound((before) => (before?.range === range ? { ...append(before, newest), range } : before));
    });
    return () => {
      current = false;
      clearInterval(timer);
      stop();
    };
  }, [range]);
  return found?.range === range ? found : undefined;
}
