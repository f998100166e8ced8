#!/bin/sh
# Part of `npm run lint`. A feature has its own tsconfig.json if some of its code runs in browsers.
# Each checker repeats the work on shared types, so the default of four costs about half as much CPU time again.
set -e
for project in tsconfig.json features/*/tsconfig.json; do
  [ ! -e "$project" ] || tsc --checkers 2 --project "$project"
done
