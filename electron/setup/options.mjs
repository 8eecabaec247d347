import { yesFlags } from './permission.mjs';
import { say } from './say.mjs';

/**
 * Reads the arguments of an npm script. Its flags also count before `--`, where npm turns them into variables.
 * Prints the usage and exits for `--help` and for an unknown flag.
 * @param {readonly string[]} known its flags, without dashes
 * @param {string} usage
 * @returns {{ flags: Set<string>; names: string[] }} the flags that are set, and the other arguments
 */
export function readOptions(known, usage) {
  const words = process.argv.slice(2).filter((word) => !yesFlags.includes(word));
  const unknown = words.find((word) => word.startsWith('-') && !known.some((flag) => word === `--${flag}`));
  if (unknown === '--help' || unknown === '-h') {
    process.stdout.write(`${usage}\n`);
    process.exit(0);
  }
  if (unknown !== undefined) refuse(`Unknown option "${unknown}".`, usage);
  const isSet = (flag) => words.includes(`--${flag}`) || process.env[`npm_config_${flag}`] === 'true';
  return { flags: new Set(known.filter(isSet)), names: words.filter((word) => !word.startsWith('-')) };
}

/** Ends with the exit code for wrong arguments. @param {string} mistake @param {string} usage @returns {never} */
export function refuse(mistake, usage) {
  say(`${mistake}\n\n${usage}`);
  process.exit(2);
}
