import { lazyComponent } from '../shared/index.js';

export const NodePage = lazyComponent(async () => (await import('./page.jsx')).NodePage);
export const SupportBundleButton = lazyComponent(
  async () => (await import('./support-bundle.jsx')).SupportBundleButton,
);
