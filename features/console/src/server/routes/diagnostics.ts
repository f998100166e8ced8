import type { SettingFacts } from '@rfs/base/config';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { HealthReport, ProblemKind, ProblemQuery } from '@rfs/namenode/admin';
import type { Level, Watcher } from '@rfs/namenode/endpoints';
import { causesOf, get, health, type Route } from '@rfs/namenode/endpoints';
import type { Caller } from '@rfs/namenode/namespace';
import { Type } from '@sinclair/typebox';
import { settings } from '../contract/settings.js';
import { joinProblems } from './joins.js';

const MAX_PROBLEMS = 1000;

const LEVELS: Readonly<Record<ProblemKind, Level>> = {
  missing: 'danger',
  corrupt: 'warning',
  differing: 'danger',
  'under-replicated': 'healing',
  open: 'warning',
};

export type FindProblems = (
  caller: Caller,
  query: ProblemQuery,
  done: (report: HealthReport | Failure) => void,
) => void;

export interface DiagnosticOptions {
  readonly watcher: Watcher;
  readonly findProblems: FindProblems;
  readonly settings: () => readonly SettingFacts[];
  readonly name: () => string;
}

/** Routes that help when something is wrong. */
export function diagnosticRoutes({ watcher, findProblems, settings: all, name }: DiagnosticOptions): readonly Route[] {
  return [
    get('/problems', {
      summary:
        'The causes of all problems, and the files with block problems, the worst first, each with the step that repairs it. ' +
        'All are counted, but only those that the caller may see are listed.',
      by: 'leader',
      query: {
        limit: Type.Integer({
          minimum: 0,
          default: 200,
          description: `How many files are listed; at most ${MAX_PROBLEMS}.`,
        }),
        directory: Type.String({
          default: '',
          description: 'Lists only one problem for each entry of this directory: the worst in it or below it.',
        }),
      },
      reply: health,
      parts: {
        path: () => '/',
        join: (parts, { limit, directory }) => joinProblems(parts, Math.min(limit, MAX_PROBLEMS), directory),
      },
      run: ({ caller, query: { limit, directory } }) =>
        new Promise((resolve) => {
          findProblems(
            caller,
            { limit: Math.min(limit, MAX_PROBLEMS), directory: directory || undefined },
            (report) => {
              if (isFailure(report)) {
                resolve(report);
                return;
              }
              const { causes, causesComplete, counts, complete, problems } = report;
              const { 'under-replicated': underReplicated, open: openFiles, ...others } = counts;
              resolve({
                atMs: watcher.nowMs,
                causes: causesOf(watcher.overview().state.sentences, causes),
                causesComplete,
                counts: { ...others, underReplicated, openFiles },
                complete,
                problems: problems.map((problem) => ({ ...problem, level: LEVELS[problem.kind] })),
              });
            },
          );
        }),
    }),
    get('/settings', {
      summary: 'The settings that this namenode uses, and the source of each.',
      by: 'here',
      query: {},
      reply: settings,
      run: () => ({ namenode: name(), settings: all() }),
    }),
  ];
}
