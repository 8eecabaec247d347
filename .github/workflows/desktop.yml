# Builds the packages for every system, and tests the app in real Electron: every night, and before a release.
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
        run: sudo apt-get update && sudo apt-get install --yes rpm
      - run: npm run package
      - if: runner.os == 'macOS'
        run: |
          node test/desktop/shows-home.ts release/mac-arm64/Quorate.app/Contents/MacOS/Quorate
          release/mac-arm64/Quorate.app/Contents/Resources/bin/quorate --version
      - if: runner.os == 'Windows'
        run: node test/desktop/shows-home.ts release/win-unpacked/Quorate.exe
      # A step of its own, because PowerShell only reports the failure of a script's last command.
      - if: runner.os == 'Windows'
        shell: pwsh
        run: .\release\win-unpacked\resources\bin\quorate.cmd --version
      # These runners have no engine for Linux containers. PowerShell would keep the `--` from npm.
      - if: runner.os != 'Linux'
        name: Save a file, drop one, and approve a recipe
        shell: bash
        run: |
          npx install-electron
          npm run e2e -- electron.spec --grep "without an engine"
        env:
          TEST_WINDOW: electron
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
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: output-package-${{ matrix.os }}
          path: test/output

  # The very package that is released, with real labs.
  ubuntu:
    needs: package
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-26.04]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    env:
      # The default screen is too small for the window.
      XVFB: --server-args=-screen 0 1920x1080x24
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - uses: actions/download-artifact@v8
        with:
          name: release-Linux
          path: release
      # The package brings Electron's libraries, and the AppArmor profile that Chromium's sandbox needs on Ubuntu.
      - run: sudo apt-get update && sudo apt-get install --yes xvfb ./release/*.deb
      - run: npm run build && npx install-electron
      - run: xvfb-run --auto-servernum "$XVFB" node test/desktop/shows-home.ts /opt/Quorate/quorate-desktop
      - name: Deploy a lab in the installed app, open a terminal, and run its quorate
        run: xvfb-run --auto-servernum "$XVFB" npm run e2e -- electron.spec --grep "the packaged app"
        env:
          QUORATE_PACKAGED_APP: /opt/Quorate/quorate-desktop
      - name: Run the specs of npm test in Electron, which also save a file, drop one, and approve a recipe
        run: xvfb-run --auto-servernum "$XVFB" npm test -- "end to end"
        env:
          TEST_WINDOW: electron
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: output-desktop-${{ matrix.os }}
          path: test/output
