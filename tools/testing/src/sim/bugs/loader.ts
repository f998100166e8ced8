import type { LoadHook } from 'node:module';
import { withPlantedBugs } from './source-patches.js';

/** Plants the bugs while modules are loaded, so the product has no switches for them. */
/** @public Node.js calls this hook. */
export const load: LoadHook = async (url, context, next) => {
  const loaded = await next(url, context);
  return loaded.format === 'module'
    ? { ...loaded, source: withPlantedBugs(url, Buffer.from(loaded.source as Uint8Array).toString()) }
    : loaded;
};
