import { editDistance } from '@rfs/base/config';
import { fsShellOptionsByVerb } from '@rfs/cli/commands/completion';

/** Shorter words are a prefix of too many commands. */
const MIN_PREFIX = 3;

const sortedLetters = (word: string): string => [...word].sort().join('');

/** The command that the user most likely meant by `word`, or undefined if no command is similar. */
export function nearestCommand(word: string, names: readonly string[]): string | undefined {
  const typed = word.toLowerCase().replace(/^-+/, '');
  const verb = [...fsShellOptionsByVerb().keys()].find((each) => each.toLowerCase() === `-${typed}`);
  if (verb !== undefined) return `dfs ${verb}`;

  // A prefix and swapped letters count as one edit. In a very short word, two edits would match unrelated commands.
  let fewest = typed.length < 4 ? 2 : 3;
  let nearest: string | undefined;
  for (const name of names) {
    const lower = name.toLowerCase();
    const isPrefix = typed.length >= MIN_PREFIX && lower.startsWith(typed);
    const edits = isPrefix || sortedLetters(lower) === sortedLetters(typed) ? 1 : editDistance(typed, lower, fewest);
    if (edits >= fewest) continue;
    fewest = edits;
    nearest = name;
  }
  return nearest;
}
