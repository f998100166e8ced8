import { useEffect, useRef, useState } from 'preact/hooks';
import { namenodeOrigin, openNamespaceEventStream } from '../api/index.js';

/** An event of docs/data/events.md. Its other fields depend on its type. */
export interface NamespaceEvent {
  readonly index: number;
  readonly type: string;
  /** Null if the entry came from a path that the user may not see. */
  readonly path: string | null;
  readonly time: number;
  readonly [field: string]: unknown;
}

export interface ChangeFeedState {
  /** The newest first. */
  readonly changes: readonly NamespaceEvent[];
  /** The number of changes received, including those dropped from `changes`. */
  readonly count: number;
  readonly state: 'connecting' | 'live' | 'refused';
}

const KEPT = 200;
const SHOW_EVERY_MS = 250;

/** The changes below a path from now on. After a failover, the feed resumes after the last received change. */
export function useChangeFeed(path: string): ChangeFeedState {
  const [feed, setFeed] = useState<ChangeFeedState>({ changes: [], count: 0, state: 'connecting' });
  const last = useRef<string | undefined>(undefined);
  useEffect(() => {
    const source = openNamespaceEventStream(path, last.current);
    let arrived: NamespaceEvent[] = [];
    const show = () => {
      const fresh = arrived.reverse();
      arrived = [];
      const state =
        source.readyState === source.OPEN ? 'live' : source.readyState === source.CLOSED ? 'refused' : 'connecting';
      setFeed((before) => {
        if (fresh.length === 0) return state === before.state ? before : { ...before, state };
        return { changes: fresh.concat(before.changes).slice(0, KEPT), count: before.count + fresh.length, state };
      });
    };
    source.onmessage = ({ data, lastEventId }) => {
      arrived.push(JSON.parse(data) as NamespaceEvent);
      last.current = lastEventId;
    };
    const timer = setInterval(show, SHOW_EVERY_MS);
    return () => {
      source.close();
      clearInterval(timer);
      show();
    };
  }, [path, namenodeOrigin.value]);
  return feed;
}
