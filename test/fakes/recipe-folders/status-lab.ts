import { expect, onTestFinished, vi } from 'vitest';
import type { ExecResult } from '../../../electron/engines/node-access.ts';
import { Endings } from '../../../electron/core/labs/endings.ts';
import { linksOf } from '../../../electron/core/labs/found-links.ts';
import { labView } from '../../../electron/core/labs/lab-view.ts';
import type { Observer } from '../../../electron/core/observers/observer.ts';
import { readRecipeFile } from '../../../electron/core/recipe-folders/format/read-recipe-file.ts';
import type { RecipeFile } from '../../../electron/core/recipe-folders/format/recipe-file.ts';
import { toRecipe } from '../../../electron/core/recipe-folders/to-recipe.ts';
import type { Lab } from '../../../electron/core/recipes/lab.ts';
import type { Recipe } from '../../../electron/core/recipes/recipe.ts';
import { emptyLab } from '../../../electron/core/runs/read-lab.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabLink } from '../../../shared/model/link.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { FakeEngine } from '../engines/fake-engine.ts';
import { recipeText, said } from '../recipe-text.ts';
import { statusShell } from './status-shell.ts';

/** What a status script does: prints this object, ends in this way, or hangs. */
export type Said = { readonly role: string; readonly [field: string]: unknown } | Partial<ExecResult> | 'hangs';

export const addressOf = (number: number): string => `10.0.1.${10 + number}`;

/** A checked file with these lines. The status script of each database must be its id. */
export function fileWith(lines: string): RecipeFile {
  const { recipe, problems } = readRecipeFile(recipeText(lines));
  return recipe ?? expect.fail(said(problems).join('\n'));
}

/** A lab of a recipe folder on a fake engine, with the real observer. Time is faked until the test ends. */
export class StatusLab {
  readonly engine = new FakeEngine();
  readonly recipe: Recipe;
  readonly request: LabRequest;
  /** What the script of a database says on the node with this number. */
  says: (database: string, number: number) => Said = () => ({ role: 'none' });
  /** The numbers of the nodes without the mark of a member. */
  unmarked: readonly number[] = [];
  links: readonly Omit<LabLink, 'network'>[] = [];
  /** The end of each service's log. */
  log = '';
  /** What `sv status` prints. */
  services = '';
  /** How often the services and logs of a node were read. */
  looks = 0;
  /** Each status script that was started, as `DATABASE NODE`. */
  asked: string[] = [];
  /** Called after each change that the observer reports. */
  readonly onChange = vi.fn<() => void>();
  #observer: Observer | null = null;

  constructor(
    readonly file: RecipeFile,
    nodes = 3,
    settings: LabRequest['settings'] = {},
  ) {
    this.recipe = toRecipe(file, { image: 'mine' });
    this.request = { name: 'a', recipe: file.name, nodes, memoryMiB: 256, settings };
    // The turns of the nodes go by the clock.
    vi.useFakeTimers({ now: Date.UTC(2026, 11, 26, 16, 21) });
    onTestFinished(() => {
      this.close();
      vi.useRealTimers();
    });
    this.engine.imageTags.add('i');
    this.engine.onExec = ({ command, node }) => {
      if (command[2]?.startsWith('sv status')) {
        this.looks++;
        return { stdout: `${this.services}\n\x1e${this.log}` };
      }
      return this.#run(command.at(-1) ?? '', node.node) ?? new Promise(() => {});
    };
    this.engine.onAttach = statusShell(
      (script, node) => this.#run(script, node),
      (node) => !this.unmarked.includes(Number(node.slice(5))),
    );
  }

  /** Null if it hangs. */
  #run(script: string, node: string): Partial<ExecResult> | null {
    this.asked.push(`${script} ${node}`);
    const answer = this.says(script, Number(node.slice(5)));
    if (answer === 'hangs') return null;
    return 'role' in answer ? { stdout: JSON.stringify(answer) } : answer;
  }

  /** What the plan of a new lab is made from. */
  get empty(): Lab {
    return { ...emptyLab, request: this.request, subnets: { mgmt: '10.0.1' }, image: 'i' };
  }

  /** Starts the nodes, kills those with these numbers, and then begins to observe. */
  async start(...killed: readonly number[]): Promise<this> {
    const { signal } = new AbortController();
    for (const step of this.recipe.deploy(this.empty)) {
      if (step.kind === 'networks') for (const one of step.networks) await this.engine.networks.create(one, signal);
      if (step.kind === 'nodes')
        for (const one of step.nodes) await this.engine.nodes.start(await this.engine.nodes.create(one, signal));
    }
    for (const number of killed) await this.engine.nodes.kill(await this.idOf(number));
    this.#observer = this.recipe.observe({
      request: this.request,
      engine: this.engine,
      onChange: this.onChange,
      now: Date.now,
    });
    await this.follow();
    return this;
  }

  async idOf(number: number): Promise<string> {
    return (await this.engine.list('a')).nodes.find(({ node }) => node === `node-${number}`)?.id ?? '';
  }

  /** Tells the observer what the engine has now. */
  async follow(): Promise<void> {
    this.#observer?.nodes((await this.engine.list('a')).nodes);
    await vi.advanceTimersByTimeAsync(0);
  }

  get observer(): Observer {
    return this.#observer ?? expect.fail('The lab was not started.');
  }

  /** The lab for a plan, after this many milliseconds. */
  async now(after = 0): Promise<Lab & { readonly view: LabView }> {
    this.observer.current();
    await vi.advanceTimersByTimeAsync(after);
    const listed = await this.engine.list('a');
    const { links } = this;
    const found =
      links.length === 0 ? listed : { ...listed, networks: listed.networks.map((one) => ({ ...one, links })) };
    const view = labView({
      lab: 'a',
      found,
      request: this.request,
      recipeTitle: this.file.title,
      networkTitles: new Map(),
      forms: this.recipe.formsCluster?.(this.request) ?? true,
      runId: null,
      observations: this.observer.current(),
      links: linksOf(found),
      usage: new Map(),
      endings: new Endings(),
      now: Date.now(),
    });
    return { ...this.empty, found, view };
  }

  close(): void {
    this.#observer?.close();
  }
}

/** The status of a Raft member, as etcd's script prints it. */
export function raftLine(number: number, leader: number | null, voters: readonly number[] = [1, 2, 3]) {
  return {
    role: leader === null ? 'candidate' : leader === number ? 'leader' : 'follower',
    id: `id${number}`,
    leader: leader === null ? null : `id${leader}`,
    term: 2,
    members: voters.map((one) => ({ id: `id${one}`, address: `http://${addressOf(one)}:2380`, votes: true })),
  };
}

/** The status of a copy in a database with a primary. */
export const copyLine = (number: number, primary = 1) =>
  number === primary ? { role: 'leader' } : { role: 'follower', leader: addressOf(primary), connected: true };

export const raftFile = fileWith(`services: { raft: { run: exec server } }
databases: { raft: { kind: majority, status: raft } }
join: [{ title: Join, run: join }]
actions: { clean: { title: Clean up, on: lab, steps: [{ title: Clean, run: clean }] } }`);

export async function healthyRaft(): Promise<StatusLab> {
  const lab = new StatusLab(raftFile);
  lab.says = (_, n) => raftLine(n, 1);
  return lab.start();
}
