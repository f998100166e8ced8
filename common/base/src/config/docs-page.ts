import type { Option, OptionTable } from './option.js';

/** A kind of process, and the options that it reads. */
export interface ConfigReader {
  /** As written within a sentence, such as `namenode` or `KMS`. */
  readonly name: string;
  readonly table: OptionTable;
}

/** One reader's declaration of a key. */
interface Declaration {
  readonly reader: string;
  readonly option: Option<unknown>;
}

/**
 * The documentation of all public options as Markdown, generated only from the tables. Each key has one row, in the section
 * whose heading names all its readers. Throws if the readers of a key differ in its default or its type.
 */
export function renderConfigDocs(readers: readonly ConfigReader[]): string {
  const byKey = new Map<string, Declaration[]>();
  for (const { name, table } of readers) {
    for (const option of Object.values(table).filter(({ internal }) => !internal)) {
      byKey.set(option.key, [...(byKey.get(option.key) ?? []), { reader: name, option }]);
    }
  }
  const sections = new Map<string, string[]>(readers.map(({ name }) => [name, []]));
  for (const [, declarations] of [...byKey].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const title = readersOf(declarations);
    sections.set(title, [...(sections.get(title) ?? []), row(declarations)]);
  }
  const head = '| key | default | value | meaning |\n|---|---|---|---|';
  return [...sections]
    .filter(([, rows]) => rows.length > 0)
    .map(([title, rows]) => `## Settings of the ${title}\n\n${head}\n${rows.join('\n')}\n`)
    .join('\n');
}

function readersOf(declarations: readonly Declaration[]): string {
  return new Intl.ListFormat('en-GB').format(declarations.map(({ reader }) => reader));
}

function row(declarations: readonly Declaration[]): string {
  const { key, defaultText, type, help } = (declarations[0] as Declaration).option;
  if (declarations.some(({ option }) => option.defaultText !== defaultText || option.type.expects !== type.expects)) {
    throw new Error(`the ${readersOf(declarations)} declare ${key} with different defaults or types`);
  }
  const otherHelp = declarations
    .filter(({ option }) => option.help !== help)
    .map(({ reader, option }) => ` For the ${reader}: ${option.help}`);
  const notes = [...new Set(declarations.flatMap(({ option }) => notesOf(option)))].map((note) => {
    const owners = declarations.filter(({ option }) => notesOf(option).includes(note));
    return owners.length === declarations.length ? note : `${note} on the ${readersOf(owners)}`;
  });
  const meaning = help + otherHelp.join('') + (notes.length === 0 ? '' : ` (${notes.join(', ')})`);
  return `| \`${key}\` | ${defaultText ? cell(`\`${defaultText}\``) : ''} | ${cell(type.expects)} | ${cell(meaning)} |`;
}

function notesOf(option: Option<unknown>): string[] {
  return [
    ...(option.flag === undefined ? [] : [`flag \`--${option.flag}\``]),
    ...(option.variable === undefined ? [] : [`environment \`${option.variable}\``]),
    ...(option.scoped ? ['per node as `key.<nameservice>.<node>`'] : []),
    ...(option.reconfigurable
      ? ['changes [without a restart](../operate/start-and-stop.md#change-a-setting-without-a-restart)']
      : []),
  ];
}

/** Escapes what would end a table's cell, and a `<` outside of code, which would begin an HTML tag. */
function cell(text: string): string {
  const withoutTags = text.replace(/`[^`]*`|</g, (match) => (match === '<' ? '&lt;' : match));
  return withoutTags.replaceAll('|', '\\|').replaceAll('\n', ' ');
}
