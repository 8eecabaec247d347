import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { EngineWatch } from '../../electron/engines/routing/engine-watch.ts';
import { createDirectClient } from '../../electron/lib/rpc/direct-client.ts';
import { createWorkbench, type Workbench, type WorkbenchOptions } from '../../electron/backend/workbench.ts';
import type { RecipeApproval, RecipeReview } from '../../shared/model/recipe-folder.ts';
import type { RequestInput } from '../../shared/model/request.ts';
import type { RunView } from '../../shared/model/run.ts';
import { runCommandLineInProcess } from './cli/command-line.ts';
import { FakeEngine } from './engines/fake-engine.ts';
import { recipeText } from './recipe-text.ts';
import { fakeStatusShell } from './recipe-folders/status-shell.ts';

type Files = Readonly<Record<string, string | Uint8Array>>;

/** Creates a temporary folder with these files and returns its path. The folder is removed after the test. */
export function createFolderWithFiles(files: Files = {}): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'quorate-recipe-')));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
  writeFiles(folder, files);
  return folder;
}

/** Writes files, given as contents by relative path, into `folder`, and creates their parent folders. */
export function writeFiles(folder: string, files: Files): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
}

/**
 * Returns the files of a minimal recipe folder named `mine`. `lines` are added to its recipe.yaml, and `build` is the
 * command that its Dockerfile runs.
 */
export const buildMinimalRecipeFiles = (lines = '', build = 'true') => ({
  'recipe.yaml': recipeText(`join: [{ title: Join, run: join-it }]\n${lines}`),
  Dockerfile: `FROM quorate/node\nRUN ${build}\n`,
});

/**
 * A fixture for tests of user-defined recipes: a complete backend on a fake engine, with a temporary state folder. Its
 * labs form no cluster, so no step waits for one.
 */
export class UserRecipeFixture {
  readonly engine = new FakeEngine();
  readonly state = createFolderWithFiles();
  readonly client = createDirectClient(() => this.#workbench.handlers);
  #workbench: Workbench;

  constructor(private options: WorkbenchOptions = {}) {
    vi.stubEnv('XDG_STATE_HOME', this.state);
    this.engine.imageTags.add('quorate/base:trixie');
    this.engine.onAttach = fakeStatusShell(
      () => ({ stdout: '{"role":"none"}\n' }),
      () => false,
    );
    // No step of forming has been done. Without an answer, the node would be silent.
    this.engine.onExec = ({ command }) => (command[3] === 'ask' ? { stdout: '1 \0'.repeat(command.length - 4) } : {});
    this.#workbench = this.#open();
    onTestFinished(async () => {
      await this.#workbench.close();
      vi.unstubAllEnvs();
    });
  }

  /** Simulates a restart of Quorate. The new backend knows only what the engine and the state folder contain. */
  async restart(options = this.options): Promise<void> {
    this.options = options;
    await this.#workbench.close();
    this.#workbench = this.#open();
  }

  /** Restarts the backend with an empty state folder. The engine keeps its labs and images. */
  async loseState(): Promise<void> {
    await this.#workbench.close();
    rmSync(join(this.state, 'quorate'), { recursive: true, force: true });
    this.#workbench = this.#open();
  }

  /**
   * Returns the review of the recipe folder at `path`, which a user reads before approving it. Throws if it is invalid.
   */
  async review(path: string): Promise<RecipeReview> {
    const { review, problems } = await this.client.call('recipe.look', { path });
    if (review === null) throw new Error(JSON.stringify(problems));
    return review;
  }

  async approve(path: string, options: Omit<RecipeApproval, 'hash'> = {}): Promise<RecipeReview> {
    return this.client.call('recipe.approve', { hash: (await this.review(path)).hash, ...options });
  }

  deploy(recipe: string, overrides: Partial<RequestInput> = {}): Promise<RunView> {
    const input = { recipe, name: 'a', nodes: 1, settings: { form: false }, ...overrides };
    return this.runToCompletion(() => this.client.call('lab.deploy', input));
  }

  /** Starts a run, and waits until it is done. @throws the error of the call or of the run */
  async runToCompletion(start: () => Promise<{ readonly runId: string }>): Promise<RunView> {
    await this.client.call('engine.look', {});
    const { runId } = await start();
    return new Promise((resolve, reject) => {
      this.client.subscribe('run', { runId }, (run) => {
        if (run.state === 'done') resolve(run);
        else if (run.state !== 'running') reject(new Error(JSON.stringify(run.error)));
      });
    });
  }

  /** Runs the command line with these arguments, in a terminal whose user answers no to every prompt. */
  quorate(...args: readonly string[]) {
    const { engine, recipes } = this.#workbench;
    return runCommandLineInProcess({ client: this.client, engine, recipes }, ...args);
  }

  /** Returns the tags of the engine's images that were built from user-defined recipes. */
  images(): readonly string[] {
    return [...this.engine.imageTags].filter((tag) => tag.includes('/own-'));
  }

  #open(): Workbench {
    const detect = async () => ({ health: await this.engine.health(), engine: this.engine, close: async () => {} });
    return createWorkbench({ ...this.options, engineWatch: new EngineWatch(detect) });
  }
}
