import { useEffect, useState } from 'preact/hooks';

/** A counter that increases periodically while the page is visible, to trigger refreshes. */
export function useRefreshTick(everyMs: number): number {
  const [ticks, setTicks] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => {
      if (!document.hidden) setTicks((before) => before + 1);
    }, everyMs);
    return () => clearInterval(timer);
  }, [everyMs]);
  return ticks;
}
