#!/usr/bin/env bash
# without_features.sh [NAME...]: deletes these optional features, by default all, from a copy of the project. The rest must
# build, pass its tests, and survive a failover under Hadoop's client.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
features=("$@")
[ $# -gt 0 ] || mapfile -t features < <(cd "$project/features" && dirname -- */package.json)

mkdir "$work/project"
cd "$work/project"
git -C "$project" ls-files -z --cached --others --exclude-standard | tar -C "$project" --null --ignore-failed-read -cT - | tar -x
# The links to the workspaces are relative, so they lead into the copy.
cp -a "$project/node_modules" .
for name in "${features[@]}"; do
  rm -r "features/$name"
  sed -i "\,'@rfs/$name',d" tools/rfs/src/features.ts
done

# The tests of the other packages cannot load a feature.
mapfile -t tests < <(find client features gateways tools -name node_modules -prune -o -name '*.test.ts' ! -name '*.slow.*' -print)
npm test -- --all "${tests[@]}" || wrong "npm test without ${features[*]}"
ok "without ${features[*]}: the project builds, and passes its tests"
bash tools/testing/clients/failover/scenario.sh kill 3
