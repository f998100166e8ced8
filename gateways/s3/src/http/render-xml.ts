type XmlValue = string | number | boolean | XmlFields;

/** The key under which an element has its attributes, as they are written. */
export const XML_ATTRIBUTES_KEY = Symbol('attributes');

/** Child elements by name. A list repeats the element, and undefined leaves it out. */
export interface XmlFields {
  readonly [XML_ATTRIBUTES_KEY]?: string;
  readonly [name: string]: XmlValue | readonly XmlValue[] | undefined;
}

export const XML_DECLARATION = '<?xml version="1.0" encoding="UTF-8"?>\n';

const NAMESPACE = ' xmlns="http://s3.amazonaws.com/doc/2006-03-01/"';
const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;' };
/** Markup, and control characters. A parser would turn a raw carriage return into a line feed. */
const SPECIAL = /[&<>]|[^ -\uffff]/g;

/** A document without its declaration. Errors have no namespace in S3. */
export function xmlDocument(root: string, content: XmlValue): string {
  return `<${root}${root === 'Error' ? '' : NAMESPACE}>${render(content)}</${root}>`;
}

function element(name: string, value: XmlValue): string {
  const attributes = typeof value === 'object' ? value[XML_ATTRIBUTES_KEY] : undefined;
  return `<${attributes === undefined ? name : `${name} ${attributes}`}>${render(value)}</${name}>`;
}

function render(value: XmlValue): string {
  if (typeof value === 'string') return value.replace(SPECIAL, (char) => ENTITIES[char] ?? `&#${char.charCodeAt(0)};`);
  if (typeof value !== 'object') return String(value);
  let text = '';
  for (const name in value) {
    const field = value[name];
    if (Array.isArray(field)) for (const item of field) text += element(name, item);
    else if (field !== undefined) text += element(name, field as XmlValue);
  }
  return text;
}
