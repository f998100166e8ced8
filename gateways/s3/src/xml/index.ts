export { childrenOf, malformedXml, parseXml, textOf, textsOf, type XmlElement } from './parse.js';
export { XML_DECLARATION, type XmlFields, xmlDocument } from './render.js';
