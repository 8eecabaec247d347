# Builds the packages for every system, and starts the packaged app in real Electron: every night, and before a release.
name: Desktop

on:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  package:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install --yes rpm xvfb
      - run: npm run package
      # The installed package, since it brings the AppArmor profile that Chromium's sandbox needs on Ubuntu.
      - if: runner.os == 'Linux'
        run: |
          sudo apt-get install --yes ./release/*.deb
          xvfb-run --auto-servernum node test/desktop/shows-home.ts /opt/Quorate/quorate-desktop
      # Only the runners with Linux have an engine for Linux containers.
      - if: runner.os == 'Linux'
        name: Deploy a lab, open a terminal, and run the packaged quorate
        run: xvfb-run --auto-servernum npm run e2e -- electron.spec --grep "the packaged app"
        env:
          QUORATE_PACKAGED_APP: /opt/Quorate/quorate-desktop
      - if: runner.os == 'macOS'
        run: |
          node test/desktop/shows-home.ts release/mac-arm64/Quorate.app/Contents/MacOS/Quorate
          release/mac-arm64/Quorate.app/Contents/Resources/bin/quorate --version
      - if: runner.os == 'Windows'
        run: node test/desktop/shows-home.ts release/win-unpacked/Quorate.exe
      # A step of its own, because PowerShell only reports the failure of a script's last command.
      - if: runner.os == 'Windows'
        run: .\release\win-unpacked\resources\bin\quorate.cmd --version
      - uses: actions/upload-artifact@v7
        with:
          name: release-${{ runner.os }}
          path: |
            release/*.AppImage
            release/*.deb
            release/*.rpm
            release/*.dmg
            release/*.exe
          if-no-files-found: error
      # Every system builds the npm package, under the same name.
      - if: runner.os == 'Linux'
        uses: actions/upload-artifact@v7
        with:
          name: release-npm
          path: release/*.tgz
          if-no-files-found: error
