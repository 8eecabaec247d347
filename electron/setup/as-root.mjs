import { spawnSync } from 'node:child_process';
import { hasTerminal } from './permission.mjs';
import { has, runInTerminal, runQuietly, say, SetupError } from './say.mjs';

/** sudo drops these, and apt and Docker need them behind a proxy. */
const proxies = ['http_proxy', 'https_proxy', 'no_proxy'].flatMap((name) => [name, name.toUpperCase()]);

export const isRoot = () => process.getuid?.() === 0;

/** Whether this is Linux, and the user is root or can try sudo. */
export const canBeRoot = () => process.platform === 'linux' && (isRoot() || has('sudo'));

/** A command as this user has to type it. @param {string} command */
export const typed = (command) => (isRoot() ? command : `sudo ${command}`);

/**
 * Lets sudo ask for the password if it needs one, so that the next commands run without a question.
 * @throws SetupError if sudo refuses, or if there is no terminal to ask in
 */
export async function becomeRoot() {
  if (isRoot() || spawnSync('sudo', ['-n', 'true'], { stdio: 'ignore' }).status === 0) return;
  const fix = 'Run this in a terminal as a user who can use sudo, or as root.';
  if (!hasTerminal()) throw new SetupError('sudo needs a password, and there is no terminal to ask in.', fix, 3);
  say('');
  if ((await runInTerminal('sudo', ['-v'])) !== 0) throw new SetupError('sudo has refused.', fix, 3);
}

/**
 * Runs a program as root, and returns its output. Ask for permission first.
 * @param {readonly string[]} words program and arguments
 * @throws SetupError with the output if it fails
 */
export async function runAsRoot(words) {
  if (isRoot()) return runQuietly(words[0], words.slice(1));
  await becomeRoot();
  const kept = proxies.filter((name) => process.env[name]);
  return runQuietly('sudo', ['-n', ...(kept.length === 0 ? [] : [`--preserve-env=${kept.join(',')}`]), ...words]);
}
