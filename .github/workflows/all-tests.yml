# Every part of `npm run test:all`, each on a machine of its own: every night, and before a release.
name: All tests

on:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      - id: list
        run: |
          parts=$(npm run -s test:all -- --list)
          echo "parts=$parts" >>"$GITHUB_OUTPUT"

  part:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      # As root, since some tests start engines and namespaces of their own.
      - run: sudo env "PATH=$PATH" CI=true npm run test:all -- "$PART"
        env:
          PART: ${{ matrix.part }}
      - if: failure()
        run: sudo chown -R "$USER" test
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: output-${{ matrix.part }}
          path: test/output
