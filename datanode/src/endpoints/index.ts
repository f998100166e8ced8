export type { OperationLatencies } from './activity-bean.js';
export { datanodeBeans } from './beans.js';
export { datanodeMonitoringRoutes, type MainThreadHttpPageCalls } from './http.js';
