/**
 * The name of a file as one component of a path in a ZIP archive. On Windows a backslash divides a path, a colon names a
 * drive or a stream, and spaces at the end are dropped, so that ".. " leads upwards. These are percent-encoded.
 */
export function toZipEntryName(name: string): string {
  const unsafe = /^[. ]+$/.test(name) ? /./g : /[\\/:]/g;
  return name.replace(unsafe, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`);
}
