#!/usr/bin/env bash
# upgrade.sh [TARBALL]: upgrades a cluster from the package of 1.0.0 to the package of this build and back, one daemon after
# another, while clients write (upgrade.py). TARBALL: begin with this package instead. No package of rfs comes from a registry.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
FIRST=1.0.0
export npm_config_ignore_scripts=true npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false

# install NAME TARBALL: installs a package in $work/NAME
install() { npm install --silent --global --omit=optional --prefix "$work/$1" "$2"; }
release_of() { "$work/$1/bin/rfs" version | awk 'NR == 1 { print $2 }'; }

new=$(node "$project/tools/release/dist/package/main.js" "$work/new-package")
install new "$new"
if [ $# -gt 0 ]; then
  old=$(realpath "$1")
elif git -C "$project" rev-parse --quiet --verify "refs/tags/v$FIRST" > /dev/null; then
  git clone --quiet --config advice.detachedHead=false --branch "v$FIRST" "$project" "$work/source"
  old=$(cd "$work/source" && npm ci --silent && npm run --silent package -- "$work/old-package" | tail -n 1)
elif [ "$(release_of new)" = $FIRST ]; then
  echo "   there is no tag v$FIRST yet, so this build is both the old release and the new one"
  old=$new
else
  wrong "this clone has no tag v$FIRST. Run git fetch --tags, or name the package of that release"
fi
install old "$old"

# The cluster can show which build a daemon runs only if their numbers differ.
if [ "$(release_of old)" = "$(release_of new)" ]; then
  sed -i -E 's/(RFS_VERSION = "[^"]+)"/\1+next"/' "$work"/new/lib/node_modules/rfs-hdfs/tools/rfs/dist/bundle/*js
fi
[ "$(release_of old)" != "$(release_of new)" ] || wrong "both packages call themselves $(release_of old)"
ok "$(release_of old) and $(release_of new) are installed"

OLD_RFS=$work/old/bin/rfs NEW_RFS=$work/new/bin/rfs bash "$here/scenario.sh" upgrade 1
