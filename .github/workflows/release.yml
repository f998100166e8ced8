# Publishes the version of a tag. docs/contributing/releasing.md has the steps.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  test-release:
    uses: ./.github/workflows/ci.yml
    with:
      tier: release

  # This job runs the code of dependencies, so it has no right to publish.
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - name: Compare the tag with package.json
        run: |
          version=$(node -p 'require("./package.json").version')
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "::error::package.json has the version $version"; exit 1; }
      - run: npm ci
      - run: bash tools/release/zig.sh >> "$GITHUB_PATH"
      - run: npm run release
      - run: helm lint --strict "dist/rfs-${GITHUB_REF_NAME#v}.tgz"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: dist

  # The image and the chart come first: they can be pushed again, and a version on npm cannot.
  containers:
    needs: [ci, test-release, build]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: release
      - name: Build the image
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          echo "IMAGE=$image" >> "$GITHUB_ENV"
          docker build --tag "$image" --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" - \
            < "rfs-image-context-${GITHUB_REF_NAME#v}.tar.gz"
      - name: Push the image and the chart
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          docker push "$IMAGE"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          helm push "rfs-${GITHUB_REF_NAME#v}.tgz" "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"

  # One job for each package, so that a failed one can be run again alone.
  npm:
    needs: containers
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      id-token: write # for the provenance statement
    strategy:
      fail-fast: false
      matrix:
        package: [rfs-hdfs, rfs-hdfs-client]
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: release
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
      - run: npm publish --provenance --access public "./${{ matrix.package }}-${GITHUB_REF_NAME#v}.tgz"
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}

  github:
    needs: npm
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: release
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --notes-file RELEASE-NOTES.md ./*
        env:
          GH_TOKEN: ${{ github.token }}
