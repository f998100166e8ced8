import { lazyComponent } from '../shared/index.js';

export const TimelinePage = lazyComponent(async () => (await import('./page.jsx')).TimelinePage);
export const RecentEvents = lazyComponent(async () => (await import('./page.jsx')).RecentEvents);
