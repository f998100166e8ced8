// Fills a store with the image and the edits of Apache's namenode (docs/contributing/features.md#import-from-apache-hdfs).
export { replayEdits } from './edits/edits.js';
export { FindingCollector, type FindingDisposition, type FindingOccurrences } from './findings.js';
export { checkNoRollingUpgrade, importImage } from './import-image.js';
export type { ImportProgress, ImportSettings } from './settings.js';
export { type ImageTotals, scanImageForFindings } from './survey.js';
export { ImportTransactionBatcher } from './transaction-batcher.js';
