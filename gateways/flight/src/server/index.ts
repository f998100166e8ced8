export { listActions } from './actions.js';
export { type FlightMethod, FlightServer } from './server.js';
