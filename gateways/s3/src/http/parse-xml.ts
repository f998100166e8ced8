import { XMLParser } from 'fast-xml-parser';
import { S3Error } from '../errors/index.js';

/** An element of a request: its text, or its children by name. */
export type XmlElement = string | { readonly [name: string]: readonly XmlElement[] };

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };
/** A list of 10,000 parts with checksums has 80,000 tags. */
const MAX_TAGS = 100_000;

const parser = new XMLParser({
  isArray: () => true,
  ignoreDeclaration: true,
  removeNSPrefix: true,
  parseTagValue: false,
  trimValues: false,
  processEntities: false,
  maxNestedTags: 8,
});

export function malformedXml(why: string): S3Error {
  return new S3Error('MalformedXML', `The XML is not well-formed or does not follow the schema: ${why}.`);
}

/** The root element, which must have this name. Throws MalformedXML, also for a DTD, comments and CDATA. */
export function parseXml(text: string, root: string): XmlElement {
  if (text.includes('<!')) throw malformedXml('a DTD, comments and CDATA are not accepted');
  if (text.split('<', MAX_TAGS + 1).length > MAX_TAGS) throw malformedXml('it has too many tags');
  let document: XmlElement;
  try {
    document = parser.parse(text, true);
  } catch {
    throw malformedXml('it cannot be parsed');
  }
  const [element] = xmlChildren(document, root);
  if (element === undefined) throw malformedXml(`the root must be ${root}`);
  return element;
}

export function xmlChildren(element: XmlElement, name: string): readonly XmlElement[] {
  return typeof element === 'string' ? [] : (element[name] ?? []);
}

/** The texts of all children with this name. */
export function xmlChildTexts(element: XmlElement, name: string): string[] {
  return xmlChildren(element, name).map((child) => {
    if (typeof child !== 'string') throw malformedXml(`${name} must be text`);
    return child.replace(/&(#?\w+);/g, (_, entity: string) => characterOf(entity));
  });
}

/** The text of the only child with this name, if there is one. */
export function xmlChildText(element: XmlElement, name: string): string | undefined {
  const texts = xmlChildTexts(element, name);
  if (texts.length > 1) throw malformedXml(`${name} is repeated`);
  return texts[0];
}

function characterOf(entity: string): string {
  if (Object.hasOwn(ENTITIES, entity)) return ENTITIES[entity] as string;
  const code = /^#(\d+|x[\da-f]+)$/i.test(entity) ? Number(entity.replace('#', '0')) : Number.NaN;
  if (code < 0xd800 || (code > 0xdfff && code <= 0x10ffff)) return String.fromCodePoint(code);
  throw malformedXml('it has an unknown entity');
}
