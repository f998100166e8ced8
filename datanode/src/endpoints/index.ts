export type { Latencies } from './activity.js';
export { datanodeBeans } from './beans.js';
export { openHttp } from './http.js';
