import { createFinding, type Finding, type Project } from './finding.js';

/** The built-in functions that take any number of arguments. */
const VARIADIC =
  /(?:\bMath\.(?:max|min|hypot)|\bObject\.assign|Array\.of|\.(?:push|unshift|splice|concat|fromCharCode|fromCodePoint|append|prepend|replaceChildren))\(/g;

/** Code that is not shipped. Its lists do not come from users. */
const NOT_SHIPPED = /^(?:bench|tools\/testing)\/|\.(?:fixture|suite)\.ts$/;

/**
 * Lists that are spread into the arguments of such a function. Arguments are on the stack, so a long list makes the call
 * throw. Whether a list is always short cannot be seen here, so none may be spread.
 */
export function findSpreadArguments({ files }: Project): Finding[] {
  const instead = 'use maxOf, minOf or pushAll (@rfs/base/collections), or a loop';
  return files
    .filter((file) => !file.generated && !file.test && !NOT_SHIPPED.test(file.path))
    .flatMap((file) =>
      [...file.code.matchAll(VARIADIC)]
        .filter((call) => hasSpread(file.code, call.index + call[0].length))
        .map((call) =>
          createFinding('spread-arguments', file, call.index, `spreads a list into ${call[0]}...)`, instead),
        ),
    );
}

/** Dependencies that are passed on as a whole. A reader then cannot see what the receiver uses. */
export function findSpreadDependencies({ files }: Project): Finding[] {
  return files
    .filter((file) => !file.generated && !file.test)
    .flatMap((file) =>
      [...file.code.matchAll(/\.\.\.(?:this\.)?deps\s*[,}]/g)].map((match) =>
        createFinding(
          'spread-dependencies',
          file,
          match.index,
          'passes all its dependencies on',
          'name them one by one',
        ),
      ),
    );
}

/** True when one of the arguments that begin at `start` is spread. Spreads inside an argument do not count. */
function hasSpread(code: string, start: number): boolean {
  for (let at = start, depth = 0; depth >= 0 && at < code.length; at++) {
    const char = code[at] as string;
    if ('([{'.includes(char)) depth++;
    else if (')]}'.includes(char)) depth--;
    else if (depth === 0 && code.startsWith('...', at)) return true;
  }
  return false;
}
