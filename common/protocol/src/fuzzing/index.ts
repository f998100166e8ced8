export { RandomRequestGenerator } from './random-requests.js';
