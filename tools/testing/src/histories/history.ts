// The histories of clients/hosts/history.sh. Each line is one request, with the fields of `RecordedClientRequest` separated by tabs.
//
// kind    key         argument   outcome
// get     a register             its value. A register is a directory with one entry, or an object of S3
// swap    a register  OLD>NEW    true if the value was OLD and is now NEW, or else false. No value is used twice
// write   a file      N          true: the file exists, and its first N records are flushed
// read    a file                 the number of its whole records, or "missing", or "corrupt"
//
// The outcome of a failed request is "error" and a message.
import { type HistoryOperation, isLinearizable } from './linearizability.js';

export interface RecordedClientRequest {
  /** Microseconds of the monotonic clock, which all hosts share. */
  readonly start: number;
  readonly end: number;
  readonly client: string;
  readonly kind: string;
  readonly key: string;
  readonly argument: string;
  readonly outcome: string;
}

const INITIAL_VALUE = 'initial';
const MISSING = -1;

/** Parses the lines of a history. */
export function parseRequestHistory(text: string): RecordedClientRequest[] {
  const lines = text.split('\n').filter((line) => line !== '');
  return lines.map((line) => {
    const [start, end, client = '', kind = '', key = '', argument = '', outcome = ''] = line.split('\t');
    return { start: Number(start), end: Number(end), client, kind, key, argument, outcome };
  });
}

/** True if the client got an error, and so does not know whether the request has taken effect. */
export function hasUnknownOutcome({ outcome }: RecordedClientRequest): boolean {
  return outcome.startsWith('error ');
}

/** The registers and files whose requests have no order that explains their outcomes. */
export function findNonLinearizableKeys(history: readonly RecordedClientRequest[]): string[] {
  return [...new Set(history.map(({ key }) => key))].filter((key) => {
    const requests = history.filter((request) => request.key === key);
    return requests.some(({ kind }) => kind === 'get' || kind === 'swap')
      ? !isLinearizable(INITIAL_VALUE, requests.flatMap(onRegister))
      : !isLinearizable(MISSING, requests.flatMap(onFile));
  });
}

function onRegister(request: RecordedClientRequest): HistoryOperation<string>[] {
  const { start, end, kind, argument, outcome } = request;
  const [old, value] = argument.split('>');
  const swap = (state: string) => (state === old ? value : undefined);
  if (hasUnknownOutcome(request)) return kind === 'swap' ? [{ start, end: Number.POSITIVE_INFINITY, apply: swap }] : [];
  if (kind === 'get') return [{ start, end, apply: (state) => (state === outcome ? state : undefined) }];
  return [{ start, end, apply: outcome === 'true' ? swap : (state) => (state === old ? undefined : state) }];
}

/** The state is the number of flushed records. A reader may see more, because HDFS promises nothing about the others. */
function onFile(request: RecordedClientRequest): HistoryOperation<number>[] {
  const { start, end, kind, argument, outcome } = request;
  if (hasUnknownOutcome(request)) return [];
  if (kind === 'write') return [{ start, end, apply: () => Number(argument) }];
  const seen = outcome === 'missing' ? MISSING : Number(outcome);
  return [{ start, end, apply: (state) => (seen >= state ? state : undefined) }];
}
