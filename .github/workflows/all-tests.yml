# npm run test:all, with a job for each part and with new seeds.
name: All tests

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
      seed: ${{ steps.draw.outputs.seed }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: echo "names=$(jq -Rnc '[inputs | select(startswith("[")) | .[1:-1]]' tools/testing/clients/runs.txt)" >> "$GITHUB_OUTPUT"
      - id: draw
        run: echo "seed=$(shuf -i 1000-2000000000 -n 1)" | tee -a "$GITHUB_OUTPUT"

  test:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    uses: ./.github/workflows/ci.yml
    with:
      tier: all
      part: ${{ matrix.part }}
      seed: ${{ needs.parts.outputs.seed }}
