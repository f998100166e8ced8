// Fills a store with the image and the edits of Apache's namenode (docs/explanation/decisions/namenodes/import.md).
export { replayEdits } from './edits/edits.js';
export type { Fate } from './findings.js';
export { importImage } from './import-image.js';
export type { ImportSettings, Progress } from './settings.js';
export { Slices } from './slices.js';
export { type Contents, type Found, surveyImage } from './survey.js';
