export { writeUploadedTable } from './writing.js';
