import { join } from 'node:path';
import { runForOutput, runInTerminal, say } from './say.mjs';

/**
 * Runs `quorate deploy`, then `quorate inspect` for the new lab. Resolves to the exit code of the first one that fails.
 * @param {string} root top folder of the project
 * @param {readonly string[]} words of `quorate deploy`. `--json` is for the state
 */
export async function deployAndInspect(root, words) {
  const cli = join(root, 'dist', 'cli.js');
  // npm runs scripts in the top folder, but the path of a lab file is meant from where the user is.
  const options = { cwd: process.env.INIT_CWD };
  const json = words.filter((word) => word === '--json');
  const { code, stdout } = await runForOutput(
    process.execPath,
    [cli, 'deploy', ...words.filter((word) => word !== '--json')],
    options,
  );
  const lab = /^(\S+)\n$/.exec(stdout)?.[1];
  // E.g. the text of `--help`.
  if (lab === undefined) process.stdout.write(stdout);
  if (code !== 0 || lab === undefined) return code;
  say('In this clone, `npm run -s quorate --` is the command `quorate`.\n');
  return runInTerminal(process.execPath, [cli, 'inspect', lab, ...json], options);
}
