import { lazyComponent } from '../../shared/index.js';

/** The reader of Parquet and its decompressors are larger than all the rest, and fetched only for such files. */
export const ParquetPreview = lazyComponent(async () => (await import('./parquet.jsx')).ParquetPreview);
