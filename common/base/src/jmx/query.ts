import { formatJmxServletJson, type JmxObject, type JmxValue } from './json.js';
import { type BeanName, type BeanNamePattern, parseBeanName, parseBeanNamePattern } from './object-name.js';

/** One managed bean: its name, and its attributes, which are collected from `Source` for each request. */
export interface Bean<Source> {
  readonly text: string;
  readonly name: BeanName;
  /** The class name that Apache reports. */
  readonly modelerType: string;
  readonly attributes: (source: Source) => JmxObject | Promise<JmxObject>;
}

/** @param text the whole name, such as java.lang:type=Memory */
export function makeBean<Source>(
  text: string,
  modelerType: string,
  attributes: Bean<Source>['attributes'],
): Bean<Source> {
  return { text, name: parseBeanName(text), modelerType, attributes };
}

/** The parameters of a request to /jmx. If one is given twice, the first value counts. */
export interface JmxQuery {
  readonly get?: string | readonly string[];
  readonly qry?: string | readonly string[];
}

const MALFORMED_GET = { result: 'ERROR', message: 'query format is not as expected.' };

/**
 * The response to a request (JMXJsonServlet.doGet). The HTTP status is always 200, as with Apache, whose servlet sets
 * another status too late, after the response has begun.
 */
export async function serveJmx<Source>(
  beans: readonly Bean<Source>[],
  source: Source,
  query: JmxQuery,
): Promise<string> {
  const get = first(query.get);
  if (get === undefined) return listing(beans, source, parseBeanNamePattern(first(query.qry) ?? ''), undefined);
  const parts = get.split('::');
  while (parts.at(-1) === '') parts.pop();
  const [name, attribute] = parts;
  if (parts.length !== 2 || name === undefined || attribute === undefined) return formatJmxServletJson(MALFORMED_GET);
  return listing(beans, source, parseBeanNamePattern(name), attribute);
}

async function listing<Source>(
  beans: readonly Bean<Source>[],
  source: Source,
  pattern: BeanNamePattern | undefined,
  attribute: string | undefined,
): Promise<string> {
  if (pattern === undefined) return formatJmxServletJson({});
  const found: JmxObject[] = [];
  for (const bean of beans) {
    if (!pattern.matches(bean.name)) continue;
    const head = { name: bean.text, modelerType: bean.modelerType };
    const attributes = await bean.attributes(source);
    if (attribute === undefined) {
      found.push({ ...head, ...attributes });
      continue;
    }
    const value: JmxValue | undefined = attributes[attribute];
    if (value === undefined || value === null) {
      // Apache stops the list at the first bean that does not have the attribute.
      found.push({ ...head, result: 'ERROR', message: `No attribute with name ${attribute} was found.` });
      break;
    }
    found.push({ ...head, [attribute]: value });
  }
  return formatJmxServletJson({ beans: found });
}

function first(value: string | readonly string[] | undefined): string | undefined {
  return typeof value === 'object' ? value[0] : value;
}
