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
      # .ci/run installs Debian's packages. The steps below install the other toolchains.
      image: gcc:16
      # The tests mount with FUSE and make network namespaces. Without an init process, killed daemons stay as zombies.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrade test builds an earlier release from its commit.
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last one is the default. Old clients need the other.
          java-version: |
            17
            25
      - name: Install Maven
        env:
          VERSION: 3.10.3
        run: |
          curl -fsS "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$VERSION/apache-maven-$VERSION-bin.tar.gz" | tar -xzC /opt
          echo "/opt/apache-maven-$VERSION/bin" >> "$GITHUB_PATH"
      # setup-python has no builds for Debian. uv reads .python-version.
      - uses: astral-sh/setup-uv@v7
      - run: uv python install --default && uv python dir --bin >> "$GITHUB_PATH"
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
