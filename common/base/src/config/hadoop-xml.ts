import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { pushAll } from '../collections/index.js';
import { ConfigError } from './errors.js';

/** One `<property>` of a Hadoop configuration file. */
export interface XmlProperty {
  readonly name: string;
  readonly value: string;
  /** Later files cannot change it. */
  readonly final: boolean;
  /** Where the property was set, for messages. */
  readonly source: string;
}

/** A node in document order, as the parser returns it: either one tag with its children, or a text. */
interface XmlNode {
  readonly [tag: string]: readonly XmlNode[] | string | Readonly<Record<string, string>> | undefined;
}

const ATTRIBUTES = ':@';
const TEXT = '#text';

const parser = new XMLParser({
  preserveOrder: true,
  ignoreAttributes: false,
  attributeNamePrefix: '',
  parseTagValue: false,
  parseAttributeValue: false,
  trimValues: false,
});

/**
 * The properties of one file, in order. `include` returns the properties of a file named by `xi:include`. A property
 * can be written with elements or with attributes. Names and values are trimmed. Throws ConfigError when the text is
 * not a Hadoop configuration file.
 */
export function parseHadoopXml(
  text: string,
  source: string,
  include: (href: string) => readonly XmlProperty[],
): readonly XmlProperty[] {
  const broken = (wrong: string): ConfigError => ConfigError.ofSource(source, wrong);
  if (text.trim() === '') throw broken('the file is empty; it must contain at least <configuration></configuration>');
  const valid = XMLValidator.validate(text);
  if (valid !== true) throw broken(`this is not valid XML. ${faultOf(valid.err)}`);
  const root = (parser.parse(text) as readonly XmlNode[]).find((node) => node.configuration !== undefined);
  if (root === undefined) throw broken('a <configuration> is expected');
  const properties: XmlProperty[] = [];
  for (const node of root.configuration as readonly XmlNode[]) {
    if (node.property !== undefined) {
      const property = propertyOf(node, source);
      if (property !== undefined) properties.push(property);
    } else if (node['xi:include'] !== undefined) {
      const href = attributesOf(node).href;
      if (href === undefined) throw broken('an xi:include needs an href');
      pushAll(properties, include(href));
    }
  }
  return properties;
}

/** What the validator has found. When the file ends inside a tag, its message contains a JSON array of the open tags. */
function faultOf({ code, msg, line }: { readonly code: string; readonly msg: string; readonly line: number }): string {
  if (msg.startsWith("char '&'")) return `Line ${line}: write &amp; instead of &.`;
  const open = code === 'InvalidXml' ? /\[[\s\S]*\]/.exec(msg)?.[0] : undefined;
  if (open === undefined) return `Line ${line}: ${msg}`;
  const tags = (JSON.parse(open) as readonly string[]).map((tag) => `</${tag}>`);
  return `The file ends too early: ${tags.reverse().join(' ')} is missing.`;
}

function propertyOf(node: XmlNode, source: string): XmlProperty | undefined {
  const fields = new Map(Object.entries(attributesOf(node)));
  for (const child of node.property as readonly XmlNode[]) {
    const tag = Object.keys(child).find((name) => name !== ATTRIBUTES && name !== TEXT);
    if (tag !== undefined) fields.set(tag, textContent(child[tag] as readonly XmlNode[]));
  }
  const name = fields.get('name')?.trim();
  const value = fields.get('value');
  if (name === undefined || name === '' || value === undefined) return undefined;
  return {
    name,
    value: trimPropertyValue(name, value),
    final: fields.get('final')?.trim().toLowerCase() === 'true',
    source,
  };
}

function attributesOf(node: XmlNode): Readonly<Record<string, string>> {
  return (node[ATTRIBUTES] as Readonly<Record<string, string>> | undefined) ?? {};
}

function textContent(children: readonly XmlNode[]): string {
  return children.map((child) => child[TEXT] ?? '').join('');
}

/** The text of a Hadoop configuration file with these properties. */
export function formatHadoopXml(properties: Readonly<Record<string, string>>): string {
  const lines = Object.entries(properties).map(
    ([name, value]) => `  <property><name>${escapeXml(name)}</name><value>${escapeXml(value)}</value></property>\n`,
  );
  return `<?xml version="1.0" encoding="UTF-8"?>\n<configuration>\n${lines.join('')}</configuration>\n`;
}

export function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/** A value without the white space around it. An access list that begins with a space has only groups, so that stays. */
export function trimPropertyValue(key: string, value: string): string {
  const hasOnlyGroups = /\.(acl(\..*)?|administrators)$/.test(key) && /^ +\S/.test(value);
  return hasOnlyGroups ? ` ${value.trim()}` : value.trim();
}
