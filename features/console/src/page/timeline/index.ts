import { later } from '../parts/index.js';

export const TimelinePage = later(async () => (await import('./page.jsx')).TimelinePage);
export const RecentEvents = later(async () => (await import('./page.jsx')).RecentEvents);
