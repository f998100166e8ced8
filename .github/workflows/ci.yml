name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      # .ci/run installs Debian's packages.
      image: node:26-bookworm
      # The tests mount with FUSE and make network namespaces. Without an init process, killed daemons stay as zombies.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: tools/testing/compat/tikv-standin/go.mod
          cache: false
      # The clone belongs to another user than the container's. Git would refuse it, and so would `go build`.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run
