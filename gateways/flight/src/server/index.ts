export { type FlightMethod, FlightServer } from './server.js';
