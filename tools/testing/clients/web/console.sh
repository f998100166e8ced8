#!/usr/bin/env bash
# Chromium does in the console what a user does (features/console/src/tests/browser).
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need "${CHROMIUM:-chromium}"
run_tests "SQL of the console is confined" query/queries
run_tests "the console in Chromium" browser/console
