/** The text with LF in the place of CRLF and CR, which Hadoop's LineReader also takes as line ends. */
export function withLineFeeds(text: string): string {
  return text.replace(/\r\n?/g, '\n');
}
