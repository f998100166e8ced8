import { pushAll } from '../collections/index.js';
import { ConfigError } from './errors.js';
import { parseXmlDocument, type XmlElement } from './xml-document.js';

/** One `<property>` of a Hadoop configuration file. */
export interface XmlProperty {
  readonly name: string;
  /** With its white space. Undefined if `<value>` is missing or empty: the property then changes no value. */
  readonly value: string | undefined;
  /** Later properties cannot change the value. */
  readonly final: boolean;
  /** Where the property was set, for messages. */
  readonly source: string;
}

/** The properties of the file that an `include` element names; undefined if there is no such file. */
type IncludeReader = (href: string) => readonly XmlProperty[] | undefined;

/** The elements whose text belongs to a property. Hadoop uses the last two only for display. */
const FIELDS: readonly string[] = ['name', 'value', 'final', 'source', 'tag'];

/** The properties of one file, in order. Throws ConfigError when the text is not XML, or an included file is missing. */
export function parseHadoopXml(text: string, source: string, include: IncludeReader): readonly XmlProperty[] {
  const reader = new PropertyReader(source, include);
  for (const root of parseXmlDocument(text, source)) reader.read(root);
  return reader.properties;
}

/**
 * Hadoop ignores the structure of a file: it reacts to each tag by its local name, at any depth, and has one current
 * property (Configuration.Parser). This class does the same, so that a misplaced element has the same effect.
 */
class PropertyReader {
  readonly properties: XmlProperty[] = [];
  private readonly source: string;
  private readonly include: IncludeReader;
  private fields: Partial<Record<'name' | 'value' | 'final', string>> = {};
  /** All text since a field last began. */
  private text = '';
  /** The href of the current include, if it names no file. */
  private missingFile: string | undefined;
  private hasFallback = false;

  constructor(source: string, include: IncludeReader) {
    this.source = source;
    this.include = include;
  }

  read(element: XmlElement): void {
    this.begin(element);
    for (const child of element.children) {
      if (typeof child === 'string') this.text += child;
      else this.read(child);
    }
    this.end(element.name);
  }

  private begin({ name, attributes }: XmlElement): void {
    if (FIELDS.includes(name)) this.text = '';
    else if (name === 'property') this.fields = { ...attributes };
    else if (name === 'fallback') this.hasFallback = true;
    else if (name === 'include' && attributes.href !== undefined) {
      const included = this.include(attributes.href);
      if (included === undefined) this.missingFile = attributes.href;
      else pushAll(this.properties, included);
    }
  }

  private end(tag: string): void {
    const { fields, text, source, missingFile, hasFallback } = this;
    if (tag === 'name' && text !== '') fields.name = trimAsJava(text);
    else if (tag === 'value' && text !== '') fields.value = text;
    else if (tag === 'final') fields.final = text;
    else if (tag === 'property') {
      const isUnusedFallback = hasFallback && missingFile === undefined;
      if (fields.name === undefined || isUnusedFallback) return;
      this.properties.push({ name: fields.name, value: fields.value, final: fields.final === 'true', source });
    } else if (tag === 'include') {
      if (missingFile !== undefined && !hasFallback)
        throw ConfigError.ofSource(source, `the included file ${missingFile} does not exist, and there is no fallback`);
      this.missingFile = undefined;
      this.hasFallback = false;
    }
  }
}

/** Removes white space from both ends. Unlike `trim`, it keeps a no-break space, as Java does. */
export function trimAsJava(text: string): string {
  return text.replace(/^[ \t\r\n]+|[ \t\r\n]+$/g, '');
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
