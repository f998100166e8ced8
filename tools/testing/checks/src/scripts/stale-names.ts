import { dirname, join } from 'node:path';
import type { FileTextsByPath } from '../pages/index.js';

const CLIENTS = 'tools/testing/clients';
const SCRIPT = /^(tools\/testing\/(clients|compat)|docker|bench\/(java|python))\/.*(?<!\.md)$/;
const PRODUCT_SOURCE = /^(?!bench\/|tools\/testing\/).*\/src\/.*(?<!\.test|\.fixture)\.ts$/;
const PUBLIC_NAMES = /^tools\/testing\/testdata\/formats\/[\d.]+\/names\.txt$/;
const COMMAND_SOURCE = /^(?!bench\/|tools\/testing\/).*\/commands?\/.*(?<!\.test)\.ts$/;
/** The arguments end at an operator of the shell, or at the command that `rfs up` runs. */
const COMMAND_LINE = /"\$rfs"(?= ((?:(?! -- )(?:"[^"\n]*"|'[^'\n]*'|[^|&;<>()"'#\n]))*))/g;
const GENERAL_OPTIONS = new Set(['--help', '-help', '-D', '-fs', '-conf', '--conf']);

/** What exists in the project. */
interface Names {
  readonly texts: FileTextsByPath;
  /** The lines of names.txt, such as "option fs -ls -R". */
  readonly publicNames: ReadonlySet<string>;
  /** All words in the source code of the commands. */
  readonly commandWords: ReadonlySet<string>;
  readonly settings: readonly string[];
  /** The source directory of each package, by its name. */
  readonly packages: ReadonlyMap<string, string>;
}

/**
 * Finds the commands, options, settings and modules that a script names but that do not exist, as "PATH: option fsck -x".
 * The check is textual: it does not see a name that a script computes, or a command behind one of its functions.
 */
export function findStaleScriptNames(texts: FileTextsByPath): string[] {
  const textsOf = (pattern: RegExp) => [...texts].filter(([path]) => pattern.test(path));
  const names: Names = {
    texts,
    publicNames: new Set(textsOf(PUBLIC_NAMES).flatMap(([, text]) => text.split('\n'))),
    commandWords: new Set(textsOf(COMMAND_SOURCE).flatMap(([, text]) => text.match(/\w[\w-]*/g) ?? [])),
    settings: textsOf(PRODUCT_SOURCE).flatMap(([, text]) => groupsOf(text, /['`](rfs\.[\w.-]+)/g)),
    packages: new Map(
      textsOf(/\/package\.json$/).map(([path, text]) => [JSON.parse(text).name as string, join(dirname(path), 'src')]),
    ),
  };
  return textsOf(SCRIPT).flatMap(([path, text]) => {
    const stale = [
      ...staleCommands(text, names),
      ...staleSettings(text, names),
      ...stalePaths(path, text, names),
      ...staleImports(path, text, names),
    ];
    return [...new Set(stale)].map((name) => `${path}: ${name}`);
  });
}

function groupsOf(text: string, pattern: RegExp): string[] {
  return Array.from(text.matchAll(pattern), ([, group]) => group!);
}

function staleCommands(text: string, { publicNames, commandWords }: Names): string[] {
  const lines = text.replaceAll('\\\n', ' ');
  return groupsOf(lines, COMMAND_LINE).flatMap((line) => {
    const [command = '', ...words] = line.replace(/"[^"]*"|'[^']*'/g, '$$').split(/ +/);
    if (!/^[a-z][\w-]*$/.test(command) || command === 'help') return [];
    const options = words
      .flatMap((word) => /^--?[A-Za-z][\w-]*(?==|$)/.exec(word)?.[0] ?? [])
      .filter((option) => !GENERAL_OPTIONS.has(option));
    const name = command === 'fs' && options.length > 0 ? `fs ${options.shift()}` : command;
    if (name !== 'fs' && !publicNames.has(`command ${name}`)) return `command ${name}`;
    // names.txt lacks the options of subcommands, such as `rfs meta query`.
    const hasSubcommand = /^[a-z]+$/.test(words[0] ?? '');
    return options
      .filter((option) => !(hasSubcommand && commandWords.has(option.replace(/^-+/, ''))))
      .map((option) => `option ${name} ${option}`)
      .filter((each) => !publicNames.has(each));
  });
}

/** A setting whose key ends with a dot stands for all keys with that prefix. */
function staleSettings(text: string, { settings }: Names): string[] {
  return groupsOf(text, /(?<![\w/.$-])(?:-D)?(rfs\.[\w.-]*\w)(?==|<\/name>)/g)
    .filter((key) => !settings.some((known) => known === key || (known.endsWith('.') && key.startsWith(known))))
    .map((key) => `setting ${key}`);
}

/** The source of a compiled file, or the path itself. */
function sourceOf(path: string): string {
  return path.includes('/dist/') ? path.replace('/dist/', '/src/').replace(/\.js$/, '.ts') : path;
}

function stalePaths(script: string, text: string, { texts }: Names): string[] {
  const roots = { project: '', clients: CLIENTS, compat: 'tools/testing/compat', here: dirname(script) };
  const pattern = /\$(project|clients|compat|here)"?\/([\w./-]+\.(?:m?js|ts|sh|py|java|c|txt|json|xml))(?![\w*$])/g;
  return Array.from(text.matchAll(pattern), ([, root, path]) => join(roots[root as keyof typeof roots], path!))
    .filter((path) => !/node_modules\/|\/dist\/bundle\//.test(path) && !texts.has(sourceOf(path)))
    .map((path) => `file ${path}`);
}

function staleImports(script: string, text: string, { texts, packages }: Names): string[] {
  const imports = text.matchAll(/import \{([^}]*)\} from '(?:(@rfs\/[\w-]+)\/(.+)|(\..*\/dist\/.*))'/g);
  return Array.from(imports).flatMap(([, list = '', name, directory = '', relative = '']) => {
    const path =
      name === undefined ? sourceOf(join(dirname(script), relative)) : `${packages.get(name)}/${directory}/index.ts`;
    const exported = new Set(texts.get(path)?.match(/\w+/g));
    return groupsOf(list, /(\w+)(?: as \w+)?/g)
      .filter((each) => !exported.has(each))
      .map((each) => `export ${each} of ${path}`);
  });
}
