export { type FlightMethod, FlightServer } from './server.js';
export { listActions } from './actions.js';
