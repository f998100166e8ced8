/** Begins an explanation that rfs adds to a refusal of HDFS. It has its own line, because scripts match the first one. */
export const HINT_LINE = '\nHint: ';

/** The first line of a message, followed by its hint. Other lines, such as the stack of an Apache namenode, are left out. */
export function summarizeMessage(message: string): string {
  return message.replace(HINT_LINE, '. ').split('\n', 1)[0] as string;
}
