/**
 * `npm start`: sets up, then opens the app: in Electron if that can run here, else in the browser. The app then builds
 * the missing node images in the background. `npm start deploy RECIPE` deploys a lab instead, and prints its state.
 */
import { join } from 'node:path';
import { runInBrowser } from './browser.mjs';
import { ensureBuild } from './build.mjs';
import { yesFlags } from './permission.mjs';
import { fail, say, SetupError, step, runForOutput, runInTerminal } from './say.mjs';
import { root, setUp, setUpBaseImage } from './setup.mjs';
import { electronBinary, fetchElectron, hasDisplay, runWindow, sandboxProblem } from './window.mjs';

const usage = 'npm start [--yes] [-- --port N], or npm start [--yes] -- deploy RECIPE|FILE [OPTION…]';

/** Before a `--`, npm takes any option for itself, and passes it on only as a variable. */
const takenByNpm = () =>
  ['name', 'nodes', 'memory', 'set', 'set_file', 'on', 'vm', 'replace', 'keep', 'port'].find(
    (option) => `npm_config_${option}` in process.env,
  );

/** @param {readonly string[]} args none, or `--port N`, which asks for the browser */
async function openApp(args) {
  const wantsWindow = hasDisplay() && args.length === 0;
  const fetching = wantsWindow && electronBinary(root) === null ? fetchElectron(root) : null;
  await setUpBaseImage().catch((error) => {
    if (!(error instanceof SetupError) || error.exitCode === 130) throw error;
    // Existing labs work without it, and the cards of the recipes show the details.
    say(`    ${error.message.split('\n')[0]}\n    → ${error.fix}`);
  });
  process.env.QUORATE_MAKE_IMAGES = 'yes';
  let problem = wantsWindow ? null : hasDisplay() ? '--port is for the browser' : 'there is no display';
  if (fetching !== null)
    await step('Electron', async () => ((problem = await fetching) === null ? 'downloaded' : 'failed'));
  problem ??= sandboxProblem(electronBinary(root));
  if (problem === null) {
    const window = await runWindow(electronBinary(root), root);
    if (window.problem === null) return window.code;
    problem = window.problem;
  }
  say(`\nNo window: ${problem}.`);
  say(`${hasDisplay() ? 'Opening' : 'Open'} this address in your browser. Ctrl+C ends Quorate, but labs keep running.`);
  return runInBrowser(root, args, hasDisplay());
}

/** @param {readonly string[]} words of `quorate deploy` */
async function deploy(words) {
  await setUpBaseImage();
  // A deploy needs no page, and the build of its node image leaves a processor free.
  const page = ensureBuild();
  const [code] = await Promise.all([deployAndInspect(words), Promise.allSettled([page])]);
  await page;
  return code;
}

try {
  const words = process.argv.slice(2).filter((word) => !yesFlags.includes(word));
  const deploys = words[0] === 'deploy' && words.length > 1;
  if (takenByNpm() !== undefined)
    throw new SetupError(
      `npm has kept --${takenByNpm()} for itself. Nothing was changed.`,
      `Put -- before the options: ${usage}`,
      2,
    );
  if (!deploys && !/^(--port[ =]\d+)?$/.test(words.join(' ')))
    throw new SetupError(`Cannot start with "${words.join(' ')}". Nothing was changed.`, usage, 2);
  await setUp({ getsBase: true, later: deploys ? ['renderer'] : [] });
  process.exitCode = await (deploys ? deploy(words.slice(1)) : openApp(words));
} catch (error) {
  fail(error);
}

/**
 * Runs `quorate deploy`, then `quorate inspect` for the new lab. Resolves to the exit code of the first one that fails.
 * @param {readonly string[]} words of `quorate deploy`. `--json` is for the state
 */
async function deployAndInspect(words) {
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
