import { createFinding, type Finding, type Project } from './finding.js';

/**
 * Retired words, each with the standard term (docs/reference/glossary.md). A pattern also finds the word inside a name.
 */
const RETIRED: readonly (readonly [pattern: RegExp, instead: string])[] = [
  [/patience/gi, 'the timeout, delay or cooldown that it is'],
  [/\b(?:interface|type) Parts\b/g, 'dependencies, named one by one'],
  [/inquirer/gi, 'owner lookup'],
  [/nominee/gi, 'candidate'],
  [/Situation/g, 'cluster state'],
  [/furtherName\b/g, 'nonRootName'],
  [/\.doubt\b|Doubt/g, 'the reason for safe mode'],
  [/mayPass/g, 'isRetriable'],
  [/reduction/gi, 'compression and deduplication'],
  [/\b(?:closed|open)\s+clusters?\b/gi, 'secure or insecure cluster'],
  [/\bproves? (?:themselves|itself)\b/gi, 'authenticate'],
  [/\bfolders?\b/g, 'directory'],
  [/\bdoors?\b/gi, 'port or endpoint'],
  [/\b(?:MOST|LEAST)_/g, 'MAX_ or MIN_'],
  [/processor time/gi, 'CPU time'],
  [
    /(?<!Zoo)Keeper|Steward|Tenure|Workings|Passage|Trails|Accused|Witness|Departures|Newcomer|Landing|Reception|Holdings/g,
    'the term of HDFS, Raft or databases',
  ],
];

/** Retired words in names, texts and comments. */
export function findRetiredWords({ files }: Project): Finding[] {
  return files
    .filter((file) => !file.generated && file.path !== 'tools/testing/checks/src/rules/words.ts')
    .flatMap((file) =>
      findRetiredWordsInText(file.text).map(({ word, offset, instead }) =>
        createFinding('retired-words', file, offset, `has the retired word "${word}"`, `say: ${instead}`),
      ),
    );
}

/** The retired words in any text, such as a page. */
export function findRetiredWordsInText(text: string): { word: string; offset: number; instead: string }[] {
  return RETIRED.flatMap(([pattern, instead]) =>
    [...text.matchAll(pattern)].map((match) => ({ word: match[0], offset: match.index, instead })),
  );
}
