import type { Option, OptionTable } from './option.js';

/** A section of the page: the options of one kind of process. */
export interface ConfigDocsSection {
  readonly title: string;
  readonly intro: string;
  readonly table: OptionTable;
}

/** The documentation of all public options as a Markdown page, generated only from the tables. */
export function renderConfigDocs(sections: readonly ConfigDocsSection[]): string {
  const parts = sections.map(({ title, intro, table }) => {
    const rows = Object.values(table)
      .filter(({ internal }) => !internal)
      .toSorted((a, b) => (a.key < b.key ? -1 : 1))
      .map(row);
    return [`## ${title}`, '', intro, '', '| key | default | value | meaning |', '|---|---|---|---|', ...rows].join(
      '\n',
    );
  });
  return `${parts.join('\n\n')}\n`;
}

function row(option: Option<unknown>): string {
  const also = [
    ...(option.flag === undefined ? [] : [`flag \`--${option.flag}\``]),
    ...(option.variable === undefined ? [] : [`environment \`${option.variable}\``]),
    ...(option.scoped ? ['per node as `key.<nameservice>.<node>`'] : []),
    ...(option.reconfigurable
      ? ['changes [without a restart](../guides/operations/start-and-stop.md#change-a-setting-without-a-restart)']
      : []),
  ];
  const meaning = also.length === 0 ? option.help : `${option.help} (${also.join(', ')})`;
  const fallback = option.defaultText === undefined || option.defaultText === '' ? '' : `\`${option.defaultText}\``;
  return `| \`${option.key}\` | ${fallback} | ${cell(option.type.expects)} | ${cell(meaning)} |`;
}

/** Escapes what would end a table's cell, and a `<` outside of code, which would begin an HTML tag. */
function cell(text: string): string {
  const withoutTags = text.replace(/`[^`]*`|</g, (match) => (match === '<' ? '&lt;' : match));
  return withoutTags.replaceAll('|', '\\|').replaceAll('\n', ' ');
}
