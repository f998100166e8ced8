export { Exchange, type Headers, type Reply } from './exchange.js';
export {
  asHeaderValue,
  countIn,
  cut,
  parseQuery,
  parseRequest,
  type S3Request,
  uriDecode,
  uriEncode,
  uriEncodePath,
} from './request.js';
export { xmlDocument } from './render-xml.js';
export { ATTRIBUTES } from './render-xml.js';
export type { XmlFields } from './render-xml.js';
export { childrenOf } from './parse-xml.js';
export { textOf } from './parse-xml.js';
export { parseXml } from './parse-xml.js';
export type { XmlElement } from './parse-xml.js';
export { malformedXml } from './parse-xml.js';
export { textsOf } from './parse-xml.js';
