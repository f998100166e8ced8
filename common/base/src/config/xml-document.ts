import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { ConfigError } from './errors.js';

/** An XML element. Names have no namespace prefix, and references in texts and attributes are replaced. */
export interface XmlElement {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly (XmlElement | string)[];
}

/** A node as the parser returns it: one name with the children or the text, and the attributes. */
type ParsedNode = Readonly<Record<string, unknown>>;

const ATTRIBUTES = ':@';
const TEXT = '#text';
const CDATA = '#cdata';
const REFERENCE = /&([^\s&;<>"']+);/g;
const PREDEFINED_ENTITIES = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

/** The text of an XML file, by its byte order mark or its declaration (XML 1.0, appendix F). Throws ConfigError. */
export function decodeXmlFile(bytes: Buffer, source: string): string {
  const start = bytes.toString('latin1', 0, 200);
  const declared = /^<\?xml[^>]*\sencoding\s*=\s*["']([\w.-]+)/.exec(start)?.[1] ?? 'UTF-8';
  const encoding = /^(\xff\xfe|<\0)/.test(start) ? 'UTF-16LE' : /^(\xfe\xff|\0<)/.test(start) ? 'UTF-16BE' : declared;
  try {
    // TextDecoder takes this name for windows-1252.
    if (encoding.toUpperCase() === 'ISO-8859-1') return bytes.toString('latin1');
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw ConfigError.ofSource(source, `this file cannot be read as ${encoding}; convert it to UTF-8`);
  }
}

/**
 * The top-level elements of a document. Throws ConfigError if it is not well-formed, or if it needs an entity that is
 * external or is not plain text.
 */
export function parseXmlDocument(text: string, source: string): readonly XmlElement[] {
  const broken = (wrong: string): ConfigError => ConfigError.ofSource(source, wrong);
  if (text.trim() === '') throw broken('the file is empty; it must contain at least <configuration></configuration>');
  // The validator refuses some legal names of entities. References are checked when they are replaced.
  const valid = XMLValidator.validate(text.replace(REFERENCE, '&amp;'));
  if (valid !== true) throw broken(`this is not valid XML. ${faultOf(valid.err)}`);
  const entities = new Map(Object.entries(PREDEFINED_ENTITIES));
  const decode = (raw: string): string =>
    raw.replace(REFERENCE, (reference, name: string) => {
      const value = entities.get(name) ?? characterOf(name);
      if (value !== undefined) return value;
      throw new Error(`${reference} is neither a character nor an entity that this file declares as plain text`);
    });
  try {
    return contentOf(createParser(entities).parse(text), decode).filter((node) => typeof node !== 'string');
  } catch (error) {
    throw broken(`this XML cannot be read: ${(error as Error).message}`);
  }
}

/**
 * A parser that adds the document's entities to `entities`, and replaces no reference. The library's own decoder would
 * leave unknown references in the text.
 */
function createParser(entities: Map<string, string>): XMLParser {
  const ignore = (): void => {};
  return new XMLParser({
    preserveOrder: true,
    ignoreAttributes: false,
    attributeNamePrefix: '',
    removeNSPrefix: true,
    ignoreDeclaration: true,
    ignorePiTags: true,
    cdataPropName: CDATA,
    parseTagValue: false,
    trimValues: false,
    entityDecoder: {
      addInputEntities(declared) {
        for (const [name, value] of Object.entries(declared)) if (!value.includes('<')) entities.set(name, value);
      },
      decode: (raw) => raw,
      setExternalEntities: ignore,
      setXmlVersion: ignore,
      reset: ignore,
    },
  });
}

function contentOf(nodes: readonly ParsedNode[], decode: (raw: string) => string): (XmlElement | string)[] {
  return nodes.map(({ [ATTRIBUTES]: attributes = {}, ...node }) => {
    const [name, content] = Object.entries(node)[0] as [string, unknown];
    if (name === TEXT) return decode(content as string);
    const children = content as readonly ParsedNode[];
    if (name === CDATA) return children.map((child) => child[TEXT]).join('');
    // In an attribute, a literal tab or line break is a space (XML 1.0, section 3.3.3).
    const decoded = Object.entries(attributes as Record<string, string>).map(([key, raw]) => [
      key,
      decode(raw.replace(/[\t\n]/g, ' ')),
    ]);
    return { name, attributes: Object.fromEntries(decoded), children: contentOf(children, decode) };
  });
}

/** The character of a reference such as `#39` or `#x2B`; undefined for other names. */
function characterOf(name: string): string | undefined {
  const code = /^#(\d+|x[\da-fA-F]+)$/.test(name) ? Number(name.replace('#', '0')) : 0;
  return code > 0 && code <= 0x10ffff ? String.fromCodePoint(code) : undefined;
}

/** What the validator has found. When the file ends inside a tag, its message contains a JSON array of the open tags. */
function faultOf({ code, msg, line }: { readonly code: string; readonly msg: string; readonly line: number }): string {
  if (msg.startsWith("char '&'")) return `Line ${line}: write &amp; instead of &.`;
  const open = code === 'InvalidXml' ? /\[[\s\S]*\]/.exec(msg)?.[0] : undefined;
  if (open === undefined) return `Line ${line}: ${msg}`;
  const tags = (JSON.parse(open) as readonly string[]).map((tag) => `</${tag}>`);
  return `The file ends too early: ${tags.reverse().join(' ')} is missing.`;
}
