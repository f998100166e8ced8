import assert from 'node:assert/strict';

/** A docstring, and the code up to the next one. */
interface Item {
  readonly doc: string;
  readonly code: string;
}

/**
 * The Markdown for the exports of source files. The usual generators need the compiler's API, which TypeScript 7 does not have
 * yet. So this reads the text, whose layout the formatter guarantees. Throws if an export or a member has no docstring.
 */
export function renderApiReference(sources: readonly string[]): string {
  const exported = sources.flatMap(itemsOf).filter(({ code }) => code.startsWith('export '));
  assert.equal(exported.length, sources.join('\n').match(/^export /gm)?.length, 'an export has no docstring');
  const names = exported.map(({ code }) => /^export (?:async )?\w+ (\w+)/.exec(code)?.[1] as string);
  const link = (name: string): string => (names.includes(name) ? `[${name}](#${name.toLowerCase()})` : `\`${name}\``);
  return exported.map(({ doc, code }, at) => `## ${names[at]}\n\n${doc}\n\n${detailsOf(code, link)}`).join('\n');
}

function detailsOf(exported: string, link: (name: string) => string): string {
  const code = exported.slice('export '.length);
  if (/^(async )?function /.test(code)) return codeBlock(withoutBody(code));
  if (code.startsWith('type ')) return codeBlock(code);
  const bodyStart = code.indexOf('{\n') + 2;
  const body = code.slice(bodyStart, code.indexOf('\n}')).replace(/^ {2}/gm, '');
  assert.ok(body.startsWith('/**'), `a member has no docstring: ${body}`);
  const parents = code
    .slice(0, bodyStart)
    .split('extends')[1]
    ?.match(/\w+(<\w+>)?/g);
  const members = itemsOf(body).map(({ doc, code }) => ({ doc, code: withoutBody(code), name: nameOfMember(code) }));
  const fields = members.filter(({ code }) => /^(override )?readonly /.test(code));
  const rows = fields.map(({ doc, code, name }) => `| \`${name}\` | \`${typeOfField(code)}\` | ${doc} |\n`);
  return [
    ...(parents ? [`Extends ${parents.map(link).join(', ')}.\n`] : []),
    ...(rows.length > 0 ? [`| field | type | meaning |\n|---|---|---|\n${rows.join('')}`] : []),
    ...members
      .filter((member) => !fields.includes(member))
      .map(({ doc, code, name }) => `### ${name}\n\n${codeBlock(code)}\n${doc}\n`),
  ].join('\n');
}

/** The docstrings that are not indented. */
function itemsOf(text: string): Item[] {
  return text
    .split(/^\/\*\*/m)
    .slice(1)
    .map((part) => {
      const end = part.indexOf('*/');
      return {
        doc: part
          .slice(0, end)
          .replace(/\s*\n \*?/g, '')
          .trim(),
        code: part.slice(end + 2).trim(),
      };
    });
}

/** The name, with its question mark. Only overloads may share a docstring. */
function nameOfMember(code: string): string {
  const names = new Set(
    [...code.matchAll(/^(?:override )?(?:readonly )?(\w+\??)/gm)].map(([, name]) => name as string),
  );
  assert.equal(names.size, 1, `a member has no docstring: ${code}`);
  return [...names].join();
}

function typeOfField(code: string): string {
  const type = code.slice(code.indexOf(': ') + 2).replace(/( = .*)?;$/, '');
  return (/^readonly \w+\?/.test(code) ? type.replace(/ \| undefined$/, '') : type).replaceAll('|', '\\|');
}

function withoutBody(code: string): string {
  return code.replace(/ \{\n.*/s, ';');
}

function codeBlock(code: string): string {
  return `\`\`\`ts\n${code}\n\`\`\`\n`;
}
