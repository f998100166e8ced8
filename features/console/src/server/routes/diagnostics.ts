import type { EffectiveSetting } from '@rfs/base/config';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { HealthProblemKind, HealthProblemQuery, HealthReport } from '@rfs/namenode/admin';
import type { ClusterStateWatcher, StatusSeverity } from '@rfs/namenode/endpoints';
import { type ApiRoute, defineGetRoute, healthReportSchema, listProblemCauses } from '@rfs/namenode/endpoints';
import type { Caller } from '@rfs/namenode/namespace';
import { Type } from '@sinclair/typebox';
import { settingsResponseSchema } from '../contract/settings.js';
import { mergeProblemReports } from './merge-nameservices.js';

const MAX_PROBLEMS = 1000;

const LEVELS: Readonly<Record<HealthProblemKind, StatusSeverity>> = {
  missing: 'danger',
  corrupt: 'warning',
  differing: 'danger',
  'under-replicated': 'healing',
  open: 'warning',
};

export type HealthProblemFinder = (
  caller: Caller,
  query: HealthProblemQuery,
  done: (report: HealthReport | Failure) => void,
) => void;

export interface DiagnosticRouteOptions {
  readonly watcher: ClusterStateWatcher;
  readonly findProblems: HealthProblemFinder;
  readonly settings: () => readonly EffectiveSetting[];
  readonly name: () => string;
}

/** Routes for troubleshooting. */
export function diagnosticRoutes({
  watcher,
  findProblems,
  settings: all,
  name,
}: DiagnosticRouteOptions): readonly ApiRoute[] {
  return [
    defineGetRoute('/problems', {
      summary:
        'The causes of all problems and the files with block problems, most severe first, each with a remedy. All ' +
        'files are counted, but only those visible to the caller are listed.',
      by: 'leader',
      query: {
        limit: Type.Integer({
          minimum: 0,
          default: 200,
          description: `Maximum number of files to list; at most ${MAX_PROBLEMS}.`,
        }),
        directory: Type.String({
          default: '',
          description: 'Lists only the most severe problem at or below each entry of this directory.',
        }),
      },
      reply: healthReportSchema,
      parts: {
        path: () => '/',
        join: (parts, { limit, directory }) => mergeProblemReports(parts, Math.min(limit, MAX_PROBLEMS), directory),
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
                causes: listProblemCauses(watcher.overview().state.sentences, causes),
                causesComplete,
                counts: { ...others, underReplicated, openFiles },
                complete,
                problems: problems.map((problem) => ({ ...problem, level: LEVELS[problem.kind] })),
              });
            },
          );
        }),
    }),
    defineGetRoute('/settings', {
      summary: 'The settings that this namenode uses, and the source of each.',
      by: 'here',
      query: {},
      reply: settingsResponseSchema,
      run: () => ({ namenode: name(), settings: all() }),
    }),
  ];
}
