#!/usr/bin/env bash
# The linters that `npm test` leaves to CI: ShellCheck is no npm package, and knip takes about 20 s.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
need shellcheck
cd "$project"
{ git ls-files --cached --others --exclude-standard '*.sh'; git grep -lE '^#!/.*\b(ba)?sh$' ; } |
  sort -u | xargs -n 1 shellcheck || wrong ShellCheck
ok "ShellCheck has no findings"
npm run -s knip || wrong knip
ok "knip finds no unused files or exports"
