import { spawnSync } from 'node:child_process';
import { hasTerminal } from './permission.mjs';
import { isOnPath, runInTerminal, runQuietly, say, SetupError } from './say.mjs';

/** The proxy variables. sudo drops them by default, but apt and Docker need them behind a proxy. */
const proxyVariables = ['http_proxy', 'https_proxy', 'no_proxy'].flatMap((name) => [name, name.toUpperCase()]);

/** Whether this process runs as root. */
export const isRoot = () => process.getuid?.() === 0;

/** Whether this is Linux, and the user is root or can try sudo. */
export const canBeRoot = () => process.platform === 'linux' && (isRoot() || isOnPath('sudo'));

/** Formats a root command as this user has to type it: with `sudo`, unless the user is root. @param {string} command */
export const formatRootCommand = (command) => (isRoot() ? command : `sudo ${command}`);

/**
 * Lets sudo prompt for the password if it needs one, so that the next commands run without a prompt. `sudo -n` never
 * prompts, and `sudo -v` only prompts.
 * @throws SetupError with the exit code 3 if sudo refuses, or if there is no terminal to ask in
 */
export async function authenticateSudo() {
  if (isRoot() || spawnSync('sudo', ['-n', 'true'], { stdio: 'ignore' }).status === 0) return;
  const fix = 'Run this in a terminal as a user who can use sudo, or as root.';
  if (!hasTerminal()) throw new SetupError('sudo needs a password, and there is no terminal to ask in.', fix, 3);
  say('');
  if ((await runInTerminal('sudo', ['-v'])) !== 0) throw new SetupError('sudo has refused.', fix, 3);
}

/**
 * Runs a program as root, and returns its output. The caller must have asked for the user's permission.
 * @param {readonly string[]} argv the program and its arguments
 * @throws SetupError with the output if it fails
 */
export async function runAsRoot(argv) {
  if (isRoot()) return runQuietly(argv[0], argv.slice(1));
  await authenticateSudo();
  const definedProxyVariables = proxyVariables.filter((name) => process.env[name]);
  return runQuietly('sudo', [
    '-n',
    ...(definedProxyVariables.length === 0 ? [] : [`--preserve-env=${definedProxyVariables.join(',')}`]),
    ...argv,
  ]);
}
