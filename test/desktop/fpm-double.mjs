#!/usr/bin/env node
/**
 * A test double for `fpm`, which electron-builder downloads to build Debian packages. Copies each `SOURCE=/DESTINATION`
 * argument into a package tree, adds the control file and maintainer scripts, and packs the tree with dpkg-deb.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

const args = process.argv.slice(2);
const option = (name) => args[args.indexOf(`--${name}`) + 1];
const tree = mkdtempSync(join(tmpdir(), 'quorate-fpm-'));
for (const [, from, to] of args.map((arg) => /^([^-=][^=]*)=(\/.+)$/.exec(arg)).filter(Boolean)) {
  mkdirSync(dirname(join(tree, to)), { recursive: true });
  cpSync(from, join(tree, to), { recursive: true });
}
const fields = { Package: 'name', Version: 'version', Architecture: 'architecture', Maintainer: 'maintainer' };
const control = Object.entries(fields).map(([field, name]) => `${field}: ${option(name)}\n`);
const depends = args.flatMap((arg, index) =>
  args[index - 1] === '-d' ? arg : (/^--depends=(.*)/.exec(arg)?.[1] ?? []),
);
control.push(`Depends: ${depends.join(', ')}\n`);
mkdirSync(join(tree, 'DEBIAN'));
writeFileSync(join(tree, 'DEBIAN', 'control'), `${control.join('')}Description: ${option('description')}\n`);
for (const [script, name] of Object.entries({ postinst: 'after-install', postrm: 'after-remove' }))
  cpSync(option(name), join(tree, 'DEBIAN', script));
execFileSync('chmod', ['-R', 'u+rwX,go+rX,go-w', tree]);
execFileSync('chmod', ['0755', join(tree, 'DEBIAN', 'postinst'), join(tree, 'DEBIAN', 'postrm')]);
execFileSync('dpkg-deb', ['-Znone', '--root-owner-group', '--build', tree, option('package')]);
rmSync(tree, { recursive: true });
