/** The most lines of `wrong` that are printed. */
const SHOWN = 12;

/** Prints a successful check, or what is wrong. In the second case the exit code of the process becomes 1. */
export function printCheckResult(text: string, wrong: readonly string[]): void {
  if (wrong.length > 0) process.exitCode = 1;
  process.stdout.write(
    wrong.length === 0 ? `ok ${text}\n` : `WRONG ${text}\n  ${wrong.slice(0, SHOWN).join('\n  ')}\n`,
  );
}
