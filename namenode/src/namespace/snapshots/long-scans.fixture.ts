import type { StoreReader } from '@rfs/base/store';
import { TablePrefix } from '../rows/keys.js';

/** A view in which every scan of the row versions of the whole namespace is endless, so that subtrees are walked. */
export function withEndlessVersionScans(store: StoreReader): StoreReader {
  return {
    get: (key) => store.get(key),
    range: (from, to, visit, reverse) => {
      const isWholeTable = from[0] === TablePrefix.VERSIONS && from.length === 2;
      if (isWholeTable || from[0] === TablePrefix.VERSIONS_BY_SNAPSHOT) while (visit(from, from));
      else store.range(from, to, visit, reverse);
    },
  };
}
