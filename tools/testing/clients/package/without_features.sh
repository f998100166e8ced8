#!/usr/bin/env bash
# without_features.sh [NAME...]: deletes these optional features, by default all, from a copy of the project. The rest must
# build, pass its tests, and survive a failover under Hadoop's client.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# The other tests cannot load a feature. They run with all features and with none, and are not repeated for each one.
tests=(client/ features/ gateways/ tools/)
if [ $# = 0 ]; then
  tests=()
  set -- $(cd "$project/features" && dirname -- */package.json)
fi

mkdir "$work/project"
cd "$work/project"
git -C "$project" ls-files -z --cached --others --exclude-standard | tar -C "$project" --null --ignore-failed-read -cT - | tar -x
# The links to the workspaces are relative, so they lead into the copy.
cp -a "$project/node_modules" .
for name in "$@"; do
  rm -r "features/$name"
  sed -i "\,'@rfs/$name',d" tools/rfs/src/features.ts
done

npm test -- "${tests[@]}" > "$work/test.log" 2>&1 || wrong "npm test without $*: $(tail -n 100 "$work/test.log")"
grep '^needed a second try' "$work/test.log" || true
ok "without $*: the project builds; tests: $(tail -n 1 "$work/test.log")"
bash tools/testing/clients/failover/scenario.sh kill 3
