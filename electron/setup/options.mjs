import { yesFlags } from './permission.mjs';
import { say } from './say.mjs';

/**
 * Parses the arguments of an npm script. Its flags also work before `--`, where npm turns them into environment
 * variables. Prints the usage and exits for `--help` and for an unknown flag.
 * @param {readonly string[]} known the script's flags, without dashes
 * @param {string} usage
 * @returns {{ flags: Set<string>; names: string[] }} the flags that are set, and the other arguments
 */
export function parseScriptOptions(known, usage) {
  const args = process.argv.slice(2).filter((arg) => !yesFlags.includes(arg));
  const unknown = args.find((arg) => arg.startsWith('-') && !known.some((flag) => arg === `--${flag}`));
  if (unknown === '--help' || unknown === '-h') {
    process.stdout.write(`${usage}\n`);
    process.exit(0);
  }
  if (unknown !== undefined) exitWithUsage(`Unknown option "${unknown}".`, usage);
  const isSet = (flag) => args.includes(`--${flag}`) || process.env[`npm_config_${flag}`] === 'true';
  return { flags: new Set(known.filter(isSet)), names: args.filter((arg) => !arg.startsWith('-')) };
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
