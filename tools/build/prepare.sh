#!/bin/sh
# npm runs this after an installation in a clone, including its own clone for `npm install git+URL`.
# shellcheck disable=SC2154 # npm sets these variables

# `npx rfs` links the clone into its cache, and must not build it again.
[ "$npm_command" != exec ] || exit 0
# For a global installation from git, npm links its temporary clone instead of installing it, and then deletes the clone.
if [ -n "$_PACOTE_NO_PREPARE_" ] && { [ "$npm_config_global" = true ] || [ "$npm_config_location" = global ]; }; then
  echo 'npm cannot install rfs globally from git. In a clone, run: npm ci && npm run package && npm install --global dist/rfs-hdfs-*.tgz' >&2
  exit 1
fi
exec npm run build
