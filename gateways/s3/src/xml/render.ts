type XmlValue = string | number | boolean | XmlFields;

/** Child elements by name. A list repeats the element, and undefined leaves it out. */
export interface XmlFields {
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

function render(value: XmlValue): string {
  if (typeof value === 'string') return value.replace(SPECIAL, (char) => ENTITIES[char] ?? `&#${char.charCodeAt(0)};`);
  if (typeof value !== 'object') return String(value);
  let text = '';
  for (const name in value) {
    const field = value[name];
    if (Array.isArray(field)) for (const item of field) text += `<${name}>${render(item)}</${name}>`;
    else if (field !== undefined) text += `<${name}>${render(field as XmlValue)}</${name}>`;
  }
  return text;
}
