export type { Latencies } from './activity.js';
export { datanodeBeans } from './beans.js';
export { datanodePages, type PageCalls } from './http.js';
