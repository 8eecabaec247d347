# `npm test` for every commit.
name: Test

on:
  push:
    branches: ['**']
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v6
      # For the test that both versions share their locks.
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: echo "QUORATE_NEWER_NODE=$(command -v node)" >>"$GITHUB_ENV"
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      # As root, since some tests start engines and namespaces of their own.
      - run: sudo env "PATH=$PATH" "QUORATE_NEWER_NODE=$QUORATE_NEWER_NODE" CI=true npm test
      - if: failure()
        run: sudo chown -R "$USER" test
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: output-test
          path: test/output
