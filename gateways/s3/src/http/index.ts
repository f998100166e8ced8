export { Exchange, type Headers, type Reply } from './exchange.js';
export type { XmlElement } from './parse-xml.js';
export { childrenOf, malformedXml, parseXml, textOf, textsOf } from './parse-xml.js';
export type { XmlFields } from './render-xml.js';
export { ATTRIBUTES, xmlDocument } from './render-xml.js';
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
