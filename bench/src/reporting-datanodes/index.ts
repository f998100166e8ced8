export { ReportingDatanode } from './reporting-datanode.js';
