# The scripts of this directory source this file. They use only the packed files, on machines without a compiler. Their
# arguments are versions of Node.js. Without arguments they take the one that is installed.
# PACKED=DIRECTORY takes the tarballs from there, such as those of a release, and does not pack the clone.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
versions=("${@:-installed}")
# `npm run` passes on the directories of this machine and of this user.
unset npm_config_{prefix,global_prefix,local_prefix,cache,userconfig,globalconfig,loglevel}
export npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false
# Other users do not read the settings of this one.
npm_config_registry=$(npm config get registry)
export npm_config_registry
chmod 755 "$work"
if [ -n "${PACKED:-}" ]; then
  mkdir "$work/dist"
  cp "$PACKED"/rfs-hdfs-*.tgz "$work/dist"
else
  zig=$(bash "$project/tools/release/zig.sh")
  PATH=$zig:$PATH node "$project/tools/release/dist/package/main.js" "$work/dist" > /dev/null
  node "$project/tools/release/dist/package/main.js" --client "$work/dist" > /dev/null
fi

# make_prefix DIRECTORY VERSION PROGRAM...: a directory like /usr/local. Its bin has Node.js, npm, and links to these programs.
make_prefix() {
  local each node; node=$(if [ "$2" = installed ]; then node -p process.execPath; else node_binary "$2"; fi)
  mkdir -p "$1/bin" "$1/lib/node_modules"
  cp "$node" "$1/bin/node"
  cp -r "$(dirname "$(readlink -f "$(command -v npm)")")/.." "$1/lib/node_modules/npm"
  ln -s ../lib/node_modules/npm/bin/npm-cli.js "$1/bin/npm"
  for each in "${@:3}"; do ln -s "$(PATH=/usr/sbin:/usr/bin:/sbin:/bin type -P "$each")" "$1/bin/$each"; done
}
