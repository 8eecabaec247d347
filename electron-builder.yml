# The desktop packages: `npm run package`. test/e2e/electron-package.spec.ts checks this file against app-builder-lib's
# own schema, packs with a stand-in for Electron's binary, and runs the result.
appId: io.quorate.app
productName: Quorate
copyright: Apache-2.0
directories:
  output: release
  buildResources: resources/icons
extraMetadata:
  desktopName: quorate.desktop
# One tree of plain files, `resources/app`, from which the window, its backend and the command `quorate` all run. Inside
# an archive, Electron would replace Node's file functions by its own, which behave differently.
asar: false
files:
  - package.json
  - LICENSE
  - dist/**
  - '!dist/{bench,bench-server,prepare,serve,toy-backend}.js'
  - resources/**
  - '!resources/{desktop,icons}/**'
  - '!resources/tsconfig.json'
  - '!**/src/**'
  - '!**/*.test.ts'
  - '!**/*.map'
extraResources:
  - from: resources/desktop
    to: bin
    filter: [quorate, quorate.cmd]
npmRebuild: false
protocols:
  - name: Quorate
    schemes: [quorate]
electronFuses:
  # The backend and `quorate` run in Electron's binary as in Node. This gives nobody more rights: the app has none beyond those of its user.
  runAsNode: true
  # The app has no cookies, and without a certificate macOS would ask for the Keychain.
  enableCookieEncryption: false
  enableNodeOptionsEnvironmentVariable: false
  enableNodeCliInspectArguments: false
  enableEmbeddedAsarIntegrityValidation: false
  onlyLoadAppFromAsar: false
  loadBrowserProcessSpecificV8Snapshot: false
  grantFileProtocolExtraPrivileges: false
  # Changing fuses breaks the signature. Without a certificate nothing else signs the app, and Macs with Apple Silicon refuse it.
  resetAdHocDarwinSignature: true
toolsets:
  # Older ones need FUSE 2, and start the app without Chromium's sandbox.
  appimage: 1.0.3
linux:
  target: [AppImage, deb, rpm]
  category: Development
  maintainer: The Quorate authors
  synopsis: A desktop lab for clusters
  icon: resources/icons/icon.png
  # `quorate` is the command line.
  executableName: quorate-desktop
  syncDesktopName: true
  extraResources:
    - from: resources/desktop/former-cli.js
      to: cli/dist/cli.js
# Electron's binary does not load without ALSA and GBM, which the default dependencies lack. fpm reads no option after
# the first path.
deb:
  fpm:
    - --depends=libasound2t64 | libasound2
    - --depends=libgbm1
    - &command resources/desktop/quorate=/usr/bin/quorate
rpm:
  fpm:
    - --depends=libasound.so.2()(64bit)
    - --depends=libgbm.so.1()(64bit)
    # These links would conflict with those of any other app that has the same Electron.
    - --rpm-rpmbuild-define=_build_id_links none
    - --rpm-posttrans=resources/desktop/restore-link.sh
    - *command
mac:
  category: public.app-category.developer-tools
  icon: resources/icons/icon.png
  target:
    - target: dmg
      arch: [x64, arm64]
  hardenedRuntime: true
  minimumSystemVersion: '13.0'
win:
  icon: resources/icons/icon.png
  target: [nsis]
nsis:
  # The default has spaces, which GitHub replaces after the checksums have been written.
  artifactName: ${productName}-Setup-${version}.${ext}
  # Installs for this user, without questions and without administrator.
  oneClick: true
  perMachine: false
  include: resources/desktop/installer.nsh
