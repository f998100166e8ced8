#!/usr/bin/env bash
# test_files.sh PART_OF_PATH...: runs these test files of any tier. Unlike `npm run test:files`, it does not build first.
exec node "$(dirname "${BASH_SOURCE[0]}")/../checks/dist/run-tests.js" --all "$@"
