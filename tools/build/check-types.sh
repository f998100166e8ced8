#!/bin/sh
# Part of `npm run lint`. A feature has its own tsconfig.json if some of its code runs in browsers.
set -e
for project in tsconfig.json features/*/tsconfig.json; do
  [ ! -e "$project" ] || tsc --project "$project"
done
