# Runs all tests and builds the packages for every system. For a tag such as v0.2.0, publishes them if all tests pass.
name: Release

on:
  push:
    tags: ['v*']
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  all-tests:
    uses: ./.github/workflows/all-tests.yml

  package:
    uses: ./.github/workflows/desktop.yml

  kit:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - run: apt-get update && apt-get install --yes --no-install-recommends e2fsprogs qemu-utils xz-utils
      - run: sh electron/setup/pack-kit.sh release
      - uses: actions/upload-artifact@v7
        with:
          name: release-kit
          path: release/*.tar.gz
          if-no-files-found: error

  publish:
    needs: [test, all-tests, package, kit]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      # Each into its own folder: `merge-multiple` unpacks them at the same time, and mixes files with one name without an error.
      - uses: actions/download-artifact@v8
        with:
          pattern: release-*
          path: artifacts
      - name: Collect the packages
        run: |
          twice=$(find artifacts -type f -printf '%f\n' | sort --ignore-case | uniq --ignore-case --repeated)
          if [ -n "$twice" ]; then
            echo "More than one artifact has these files: $twice" >&2
            exit 1
          fi
          renamed=$(find artifacts -type f -printf '%f\n' | grep '[^A-Za-z0-9._-]' || true)
          if [ -n "$renamed" ]; then
            echo "GitHub would rename these files, and their checksums would name others: $renamed" >&2
            exit 1
          fi
          mkdir release
          find artifacts -type f -exec mv --target-directory=release {} +
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - name: Install the npm package
        run: |
          npm install --global --prefix installed ./release/quorate-*.tgz
          installed/bin/quorate recipes
      - if: github.ref_type == 'tag'
        name: Compare the tag with the packages' version
        run: ls "release/quorate-${GITHUB_REF_NAME#v}.tgz"
      - run: sha256sum -- * >../SHA256SUMS && mv ../SHA256SUMS .
        working-directory: release
      - if: github.ref_type == 'tag'
        run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes release/*
        env:
          GH_TOKEN: ${{ github.token }}
