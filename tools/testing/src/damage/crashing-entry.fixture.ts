// Loaded with --import, this gives rfs a bug: the process dies when it applies an entry with the path /fatal. The program
// is a bundle, so the bug is planted in the function with which it decodes strings.

const { utf8Slice } = Buffer.prototype;
Buffer.prototype.utf8Slice = function (...range: number[]): string {
  const text = utf8Slice.apply(this, range);
  if (text === '/fatal' && new Error().stack?.includes('applyEntry')) process.kill(process.pid, 'SIGKILL');
  return text;
};
