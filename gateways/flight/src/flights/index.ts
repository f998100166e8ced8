export { listFlights } from './listing.js';
export { DatanodeFlightLocator } from './locations.js';
export { type FlightPlanningContext, planFlight } from './planning.js';
export { findTable, readFilePart, readSelectedSchema, readTable } from './reading.js';
