export { compactJson, type JmxObject, type JmxValue } from './json.js';
export { type ProcessFacts, processBeans } from './process-beans.js';
export { type Bean, type JmxQuery, makeBean, serveJmx } from './query.js';
