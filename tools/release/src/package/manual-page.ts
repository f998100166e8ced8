/** What a manual page says. */
export interface ManualPageContent {
  /** The name of the command with its arguments left out, such as `rfs fs`. */
  readonly command: string;
  readonly summary: string;
  /** The help of the command. Its lines stay as they are. */
  readonly text: string;
  /** The names of related pages. */
  readonly seeAlso: readonly string[];
}

/** The name of the page for a command: `rfs-fs` for `rfs fs`. */
export function manualPageName(command: string): string {
  return command.replaceAll(' ', '-');
}

/** A manual page of section 1, in the language of `man` (groff, man macros). */
export function renderManualPage({ command, summary, text, seeAlso }: ManualPageContent, version: string): string {
  const name = manualPageName(command);
  const lines = [
    `.TH ${name.toUpperCase()} 1 "" "rfs ${version}" "rfs"`,
    '.SH NAME',
    `${escaped(name)} \\- ${escaped(summary)}`,
    '.SH DESCRIPTION',
    '.nf',
    ...text.trimEnd().split('\n').map(escaped),
    '.fi',
    '.SH SEE ALSO',
    seeAlso.map((page) => `.BR ${escaped(page)} (1)`).join('\n'),
  ];
  return `${lines.join('\n')}\n`;
}

/** A dot or an apostrophe at the start of a line would begin a request, and a bare dash may become a hyphen. */
function escaped(line: string): string {
  const text = line.replaceAll('\\', '\\e').replaceAll('-', '\\-');
  return /^[.']/.test(text) ? `\\&${text}` : text;
}
