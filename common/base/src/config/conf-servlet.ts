import type { EffectiveSetting } from './effective-settings.js';
import { escapeXml } from './hadoop-xml.js';

/** The response to a request for /conf. */
export interface ConfServletResponse {
  readonly status: 200 | 404;
  readonly type: string;
  readonly body: string;
}

/**
 * The settings of a daemon as XML or JSON (ConfServlet). HDFS shows the defaults of all its settings. This page shows
 * the settings that rfs uses and all that are set.
 * @param accept the request's header Accept, which selects the format
 * @param name of one setting; undefined or empty for all
 */
export function renderConfServlet(settings: readonly EffectiveSetting[], accept = '', name = ''): ConfServletResponse {
  const json = accept.includes('application/json');
  const type = json ? 'application/json;charset=utf-8' : 'text/xml;charset=utf-8';
  const found = settings.filter((setting) => setting.value !== null && (name === '' || setting.name === name));
  if (found.length === 0 && name !== '') return { status: 404, type, body: '' };
  if (!json) return { status: 200, type, body: xml(found) };
  const properties = found.map((setting) => ({
    key: setting.name,
    value: setting.value,
    isFinal: false,
    resource: setting.source,
  }));
  return { status: 200, type, body: JSON.stringify(name === '' ? { properties } : { property: properties[0] }) };
}

function xml(settings: readonly EffectiveSetting[]): string {
  const lines = settings.map(
    ({ name, value, source }) =>
      `<property><name>${escapeXml(name)}</name><value>${escapeXml(value ?? '')}</value><final>false</final>` +
      `<source>${escapeXml(source)}</source></property>\n`,
  );
  return `<?xml version="1.0" encoding="UTF-8" standalone="no"?><configuration>\n${lines.join('')}</configuration>\n`;
}
