// @ts-check
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** What is built, installed or recorded. */
const skipped = /(^|\/)(\.git|node_modules|dist)$|^(release|test\/output|test\/fixtures)$/;

/**
 * Runs ShellCheck on the shell files below a folder, and `perl -c` on the Perl files.
 * @param {string} root
 * @param {readonly string[]} exempt paths that are not checked
 * @returns {string[]} what is wrong
 */
export function checkScripts(root, exempt) {
  const scripts = filesIn(root, '').filter((path) => languageOf(root, path) !== null);
  const gone = exempt.filter((path) => !scripts.includes(path));
  return [
    ...gone.map((path) => `${path} is no script any more. Remove it from test/lint/unchecked-scripts.txt.`),
    ...scripts.filter((path) => !exempt.includes(path)).flatMap((path) => check(root, path)),
  ];
}

/** @param {string} root @param {string} folder @returns {string[]} */
function filesIn(root, folder) {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = folder === '' ? entry.name : `${folder}/${entry.name}`;
    if (skipped.test(path)) return [];
    return entry.isDirectory() ? filesIn(root, path) : entry.isFile() ? [path] : [];
  });
}

/** By the extension, or else by the first line. @param {string} root @param {string} path */
function languageOf(root, path) {
  if (/\.(sh|bash)$/.test(path)) return 'shell';
  if (/\.p[lm]$/.test(path)) return 'perl';
  const program = /^#!.*?[/ ]((?:[bd]?a|k)?sh|perl)(?:\s|$)/.exec(readFileSync(join(root, path), 'latin1'))?.[1];
  return program === undefined ? null : program === 'perl' ? 'perl' : 'shell';
}

/** @param {string} root @param {string} path @returns {string[]} */
function check(root, path) {
  // The files of a node image find its modules where the image has them.
  const modules = path.replace(/\/root\/.*/, '/root/usr/local/lib/site_perl');
  const isPerl = languageOf(root, path) === 'perl';
  const program = isPerl ? 'perl' : 'shellcheck';
  const options = isPerl ? ['-c', `-I${modules}`] : ['--external-sources', '--source-path=SCRIPTDIR', '--format=gcc'];
  const { error, status, stdout, stderr } = spawnSync(program, [...options, path], { cwd: root, encoding: 'utf8' });
  if (error !== undefined)
    return [`${path} was not checked: ${error.message}. \`npm test -- scripts\` installs ${program}.`];
  return status === 0 ? [] : [`${stdout}${stderr}`.trim()];
}
