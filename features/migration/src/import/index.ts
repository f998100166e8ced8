// Fills a store with the image and the edits of Apache's namenode (docs/explanation/decisions/namenodes/import.md).
export { replayEdits } from './edits/edits.js';
export { type Fate, Findings, type Found } from './findings.js';
export { checkNoRollingUpgrade, importImage } from './import-image.js';
export type { ImportSettings, Progress } from './settings.js';
export { Slices } from './slices.js';
export { type Contents, surveyImage } from './survey.js';
