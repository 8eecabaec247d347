import { yesFlags } from './permission.mjs';
import { say } from './say.mjs';

/**
 * Parses the arguments of an npm script. A flag may also come before npm's `--`: npm then passes it as an environment
 * variable. Prints the usage and exits for `--help` and for an unknown flag.
 * @param {readonly string[]} knownFlags the script's flags, without dashes
 * @param {string} usage
 * @returns {{ flags: Set<string>; names: string[] }} the flags that are set, and the positional arguments
 */
export function parseScriptOptions(knownFlags, usage) {
  const args = process.argv.slice(2).filter((arg) => !yesFlags.includes(arg));
  const otherFlag = args.find((arg) => arg.startsWith('-') && !knownFlags.some((flag) => arg === `--${flag}`));
  if (otherFlag === '--help' || otherFlag === '-h') {
    process.stdout.write(`${usage}\n`);
    process.exit(0);
  }
  if (otherFlag !== undefined) exitWithUsage(`Unknown option "${otherFlag}".`, usage);
  const isSet = (flag) => args.includes(`--${flag}`) || process.env[`npm_config_${flag}`] === 'true';
  return { flags: new Set(knownFlags.filter(isSet)), names: args.filter((arg) => !arg.startsWith('-')) };
}

/**
 * Prints an error and the usage, and exits with code 2.
 * @param {string} message
 * @param {string} usage
 * @returns {never}
 */
export function exitWithUsage(message, usage) {
  say(`${message}\n\n${usage}`);
  process.exit(2);
}
