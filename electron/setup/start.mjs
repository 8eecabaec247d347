/**
 * `npm start`: runs the set-up, then opens the app in Electron if that can run here, and otherwise in the browser. The
 * app then builds the missing node images in the background. `npm start deploy RECIPE` deploys a lab instead, and
 * prints its state.
 */
import { join } from 'node:path';
import { runInBrowser } from './browser.mjs';
import { ensureBuild } from './build.mjs';
import { yesFlags } from './permission.mjs';
import { ensureSandbox } from './sandbox.mjs';
import {
  exitOnSetupError,
  formatStepFailure,
  isTolerable,
  say,
  SetupError,
  runSetupStep,
  runForOutput,
  runInTerminal,
} from './say.mjs';
import { root, setUp, setUpBaseImage } from './setup.mjs';
import { findElectronBinary, fetchElectron, hasDisplay, runWindow } from './window.mjs';

const usage = 'npm start [--yes] [-- --port N], or npm start [--yes] -- deploy RECIPE|FILE [OPTION…]';

/**
 * Finds an option that the user put before `--`. npm consumes such options, and passes them on only as environment
 * variables.
 */
const findOptionTakenByNpm = () =>
  ['name', 'nodes', 'memory', 'set', 'set_file', 'on', 'vm', 'replace', 'keep', 'port'].find(
    (option) => `npm_config_${option}` in process.env,
  );

/**
 * Opens the app in a window or in the browser, and resolves to its exit code.
 * @param {readonly string[]} args none, or `--port N`, which selects the browser
 * @param {boolean} hasEngine whether a container engine responds
 */
async function openApp(args, hasEngine) {
  const wantsWindow = hasDisplay() && args.length === 0;
  // Electron is downloaded while the base image is prepared. This resolves to why the download failed, or to null.
  const electronDownloadFailure = wantsWindow && findElectronBinary(root) === null ? fetchElectron(root) : null;
  if (hasEngine)
    await setUpBaseImage().catch((error) => {
      if (!isTolerable(error)) throw error;
      // A missing base image is not fatal: existing labs work without it, and the recipe cards in the app show the
      // details.
      say(formatStepFailure(error));
    });
  else say('    The app opens without an engine, and waits for one.');
  // This tells the app to build all missing node images in the background.
  process.env.QUORATE_MAKE_IMAGES ??= 'yes';
  // The first reason why no window can be opened, or null while there is none.
  let windowProblem = null;
  if (!wantsWindow) windowProblem = hasDisplay() ? '--port is for the browser' : 'there is no display';
  if (electronDownloadFailure !== null)
    await runSetupStep('Electron', async () => {
      windowProblem = await electronDownloadFailure;
      return windowProblem === null ? 'downloaded' : 'failed';
    });
  windowProblem ??= await ensureSandbox(findElectronBinary(root));
  if (windowProblem === null) {
    const windowResult = await runWindow(findElectronBinary(root), root);
    if (windowResult.problem === null) return windowResult.code;
    windowProblem = windowResult.problem;
  }
  say(`\nNo window: ${windowProblem}.`);
  say(`${hasDisplay() ? 'Opening' : 'Open'} this address in your browser. Ctrl+C ends Quorate, but labs keep running.`);
  return runInBrowser(root, args, hasDisplay());
}

/**
 * Deploys a lab, and builds the renderer at the same time.
 * @param {readonly string[]} args the arguments of `quorate deploy`
 */
async function deploy(args) {
  await setUpBaseImage();
  // A deploy does not need the renderer, so the two can run in parallel. The deploy's image build leaves a processor
  // free.
  const rendererBuild = ensureBuild();
  // Let the deploy finish even if the renderer's build fails. The second `await` then throws that failure.
  const [code] = await Promise.all([deployAndInspect(args), Promise.allSettled([rendererBuild])]);
  await rendererBuild;
  return code;
}

try {
  const args = process.argv.slice(2).filter((arg) => !yesFlags.includes(arg));
  const isDeploy = args[0] === 'deploy' && args.length > 1;
  if (findOptionTakenByNpm() !== undefined)
    throw new SetupError(
      `npm has kept --${findOptionTakenByNpm()} for itself. Nothing was changed.`,
      `Put -- before the options: ${usage}`,
      2,
    );
  // Without `deploy`, the only valid arguments are none, `--port N` and `--port=N`.
  if (!isDeploy && !/^(--port[ =]\d+)?$/.test(args.join(' ')))
    throw new SetupError(`Cannot start with "${args.join(' ')}". Nothing was changed.`, usage, 2);
  // `getsBase` announces that `setUpBaseImage` is called next. `later` leaves the renderer's build to `deploy`.
  const { hasEngine } = await setUp({ getsBase: true, later: isDeploy ? ['renderer'] : [], needsEngine: isDeploy });
  process.exitCode = await (isDeploy ? deploy(args.slice(1)) : openApp(args, hasEngine));
} catch (error) {
  exitOnSetupError(error);
}

/**
 * Runs `quorate deploy`, then `quorate inspect` for the new lab. Resolves to the exit code of the first one that fails.
 * @param {readonly string[]} args the arguments of `quorate deploy`. `--json` is passed to `inspect` instead
 */
async function deployAndInspect(args) {
  const cli = join(root, 'dist', 'cli.js');
  // npm runs scripts in the top folder, but the path of a lab file is relative to the user's directory.
  const options = { cwd: process.env.INIT_CWD };
  const jsonArgs = args.filter((arg) => arg === '--json');
  const { code, stdout } = await runForOutput(
    process.execPath,
    [cli, 'deploy', ...args.filter((arg) => arg !== '--json')],
    options,
  );
  // A successful deploy prints only the name of the lab.
  const lab = /^(\S+)\n$/.exec(stdout)?.[1];
  // Output that is not a lab's name, e.g. the text of `--help`, is passed through.
  if (lab === undefined) process.stdout.write(stdout);
  if (code !== 0 || lab === undefined) return code;
  say('In this clone, `npm run -s quorate --` is the command `quorate`.\n');
  return runInTerminal(process.execPath, [cli, 'inspect', lab, ...jsonArgs], options);
}
