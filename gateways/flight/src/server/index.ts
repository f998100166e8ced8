export { FLIGHT_METHODS, FLIGHT_SERVICE, type FlightMethod } from '../proxy/index.js';
export { listActions } from './actions.js';
export { FlightServer } from './server.js';
