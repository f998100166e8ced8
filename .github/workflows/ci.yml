name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      tier:
        description: ci, release or all
        type: string
        default: ci
      part:
        description: A part of tools/testing/clients/runs.txt. By default the whole tier runs.
        type: string
        default: ""
      seed:
        description: Replaces the fixed seeds of the property tests and the simulator.
        type: string
        default: ""

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    env:
      TIER: ${{ inputs.tier || 'ci' }}
      PART: ${{ inputs.part }}
    container:
      # .ci/run installs Debian's packages.
      image: node:26-bookworm
      # The tests mount with FUSE and make network namespaces. Without an init process, killed daemons stay as zombies.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrade test builds an earlier release from its commit.
          fetch-depth: 0
      - uses: actions/setup-go@v6
        with:
          go-version-file: tools/testing/compat/tikv-standin/go.mod
          cache: false
      - if: env.TIER != 'ci'
        uses: mamba-org/setup-micromamba@v2
      - if: env.TIER == 'all'
        uses: dtolnay/rust-toolchain@stable
      # The clone belongs to another user than the container's. Git would refuse it, and so would `go build`.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: inputs.seed
        name: Set and print the seeds
        env:
          SEED: ${{ inputs.seed }}
        run: printf '%s\n' "PROPERTY_SEED=$SEED" "SIM_SEED_OFFSET=$SEED" | tee -a "$GITHUB_ENV" "$GITHUB_STEP_SUMMARY"
      - run: bash .ci/run "$TIER" ${PART:+"$PART"}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ env.TIER }}-${{ env.PART }}
          path: /tmp/rfs-*/**/*.log
