export { compactJson, type JmxObject, type JmxValue } from './json.js';
export { createProcessJmxBeans, type ProcessBeanSource } from './process-beans.js';
export { type Bean, type JmxQuery, makeBean, serveJmx } from './query.js';
export { UNKNOWN_JMX_NUMBER, unknownJmxAttributes } from './unknown.js';
