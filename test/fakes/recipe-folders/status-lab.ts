import { expect, onTestFinished, vi } from 'vitest';
import type { ExecResult } from '../../../electron/engines/node-access.ts';
import { NodeExitTracker } from '../../../electron/core/labs/node-exit-tracker.ts';
import { buildKnownLinks } from '../../../electron/core/labs/found-links.ts';
import { buildLabView } from '../../../electron/core/labs/lab-view.ts';
import { listObservedWarnings } from '../../../electron/core/labs/status/collect/observed-warnings.ts';
import type { Observer } from '../../../electron/core/observers/observer.ts';
import { readRecipeFile } from '../../../electron/core/recipe-folders/format/read-recipe-file.ts';
import type { RecipeFile } from '../../../electron/core/recipe-folders/format/recipe-file.ts';
import { toRecipe } from '../../../electron/core/recipe-folders/to-recipe.ts';
import type { LabContext } from '../../../electron/core/recipes/lab.ts';
import type { Recipe } from '../../../electron/core/recipes/recipe.ts';
import { emptyLab } from '../../../electron/core/runs/read-lab.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabLink } from '../../../shared/model/link.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { withLinkWarnings } from '../../../shared/verdict/link-warnings.ts';
import { FakeEngine } from '../engines/fake-engine.ts';
import { recipeText, formatProblemLines } from '../recipe-text.ts';
import { fakeStatusShell } from './status-shell.ts';
import { shouldFormCluster } from '../../../electron/core/recipes/by-hand.ts';

/** The scripted outcome of a status script: an object that it prints as JSON, a raw command result, or a hang. */
export type StatusScriptOutcome =
  | { readonly role: string; readonly [field: string]: unknown }
  | Partial<ExecResult>
  | 'hangs';

/** Returns the address of the node with this number in a {@link StatusLab}. */
export const statusLabAddress = (number: number): string => `10.0.1.${10 + number}`;

/**
 * Parses a recipe.yaml with these lines, and fails the test if it is invalid. For {@link StatusLab}, each database's
 * status script must be the database's id.
 */
export function parseTestRecipeFile(lines: string): RecipeFile {
  const { recipe, problems } = readRecipeFile(recipeText(lines));
  return recipe ?? expect.fail(formatProblemLines(problems).join('\n'));
}

/**
 * A fixture for the observer of recipe folders: a lab on a fake engine, with the real observer and scripted status
 * scripts. Timers are faked until the test ends.
 */
export class StatusLab {
  readonly engine = new FakeEngine();
  readonly recipe: Recipe;
  readonly request: LabRequest;
  /** Returns the outcome of a database's status script on the node with this number. */
  says: (database: string, number: number) => StatusScriptOutcome = () => ({ role: 'none' });
  /** The numbers of the nodes that are not marked as cluster members. */
  unmarked: readonly number[] = [];
  links: readonly Omit<LabLink, 'network'>[] = [];
  /** The tail of each service's log. */
  log = '';
  /** What `sv status` prints. */
  services = '';
  /** What `node-listeners` prints. */
  listeners = '';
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
    // The observer schedules its polls of the nodes by the clock, so start at a fixed time.
    vi.useFakeTimers({ now: Date.UTC(2026, 11, 26, 16, 21) });
    onTestFinished(() => {
      this.close();
      vi.useRealTimers();
    });
    this.engine.imageTags.add('i');
    this.engine.onExec = ({ command, node }) => {
      if (command.includes('perl')) return { stdout: this.listeners };
      if (command[2]?.startsWith('sv status')) {
        this.looks++;
        return { stdout: `${this.services}\n\x1e${this.log}` };
      }
      return this.#run(command.at(-1) ?? '', node.node) ?? new Promise(() => {});
    };
    this.engine.onAttach = fakeStatusShell(
      (script, node) => this.#run(script, node),
      (node) => !this.unmarked.includes(Number(node.slice(5))),
    );
  }

  /** Logs a status script and returns its scripted result, or null if it hangs. */
  #run(script: string, node: string): Partial<ExecResult> | null {
    this.asked.push(`${script} ${node}`);
    const outcome = this.says(script, Number(node.slice(5)));
    if (outcome === 'hangs') return null;
    return 'role' in outcome ? { stdout: JSON.stringify(outcome) } : outcome;
  }

  /** The plan input for this lab before anything is deployed. */
  get empty(): LabContext {
    return { ...emptyLab, request: this.request, subnets: { mgmt: '10.0.1' }, image: 'i' };
  }

  /** Starts the nodes, kills those with these numbers, and then begins to observe. */
  async start(...killed: readonly number[]): Promise<this> {
    const { signal } = new AbortController();
    for (const step of this.recipe.planDeploy(this.empty)) {
      if (step.kind === 'networks') for (const one of step.networks) await this.engine.networks.create(one, signal);
      if (step.kind === 'nodes')
        for (const one of step.nodes) await this.engine.nodes.start(await this.engine.nodes.create(one, signal));
    }
    for (const number of killed) await this.engine.nodes.kill(await this.getNodeId(number));
    this.#observer = this.recipe.observe({
      request: this.request,
      engine: this.engine,
      onChange: this.onChange,
      now: Date.now,
    });
    await this.syncObserver();
    return this;
  }

  async getNodeId(number: number): Promise<string> {
    return (await this.engine.list('a')).nodes.find(({ node }) => node === `node-${number}`)?.id ?? '';
  }

  /** Passes the engine's current nodes to the observer. */
  async syncObserver(): Promise<void> {
    this.#observer?.updateNodes((await this.engine.list('a')).nodes);
    await vi.advanceTimersByTimeAsync(0);
  }

  get observer(): Observer {
    return this.#observer ?? expect.fail('The lab was not started.');
  }

  /** Advances the clock by `afterMs`, and returns the lab's plan input with its current view. */
  async readState(afterMs = 0): Promise<LabContext & { readonly view: LabView }> {
    this.observer.current();
    await vi.advanceTimersByTimeAsync(afterMs);
    const listed = await this.engine.list('a');
    const { links } = this;
    const found =
      links.length === 0 ? listed : { ...listed, networks: listed.networks.map((one) => ({ ...one, links })) };
    const observations = this.observer.current();
    const plainView = buildLabView({
      lab: 'a',
      resources: found,
      request: this.request,
      recipeTitle: this.file.title,
      networkTitles: new Map(),
      formsCluster: shouldFormCluster(this.request),
      runId: null,
      observations,
      links: buildKnownLinks(found),
      usage: new Map(),
      exitTracker: new NodeExitTracker(),
      now: Date.now(),
    });
    const resources = { listing: found, links: buildKnownLinks(found), recipe: this.recipe, request: this.request };
    const context = {
      resources,
      observers: null,
      observations,
      isDeploy: false,
      currentAndFormerMembers: new Set<string>(),
    };
    const warned = { ...plainView, warnings: listObservedWarnings(plainView, context) };
    return {
      ...this.empty,
      resources: found,
      view: { ...warned, warnings: withLinkWarnings(warned, resources.links) },
    };
  }

  close(): void {
    this.#observer?.close();
  }
}

/** Builds the status of a Raft member, as etcd's status script prints it. */
export function buildRaftStatus(number: number, leader: number | null, voters: readonly number[] = [1, 2, 3]) {
  return {
    role: leader === null ? 'candidate' : leader === number ? 'leader' : 'follower',
    id: `id${number}`,
    leader: leader === null ? null : `id${leader}`,
    term: 2,
    members: voters.map((one) => ({ id: `id${one}`, address: `http://${statusLabAddress(one)}:2380`, votes: true })),
  };
}

/** Builds the status of a replica in a primary/standby database. */
export const buildReplicaStatus = (number: number, primary = 1) =>
  number === primary ? { role: 'leader' } : { role: 'follower', leader: statusLabAddress(primary), connected: true };

/** A recipe with one Raft database and one action. */
export const raftFile = parseTestRecipeFile(`services: { raft: { run: exec server } }
databases: { raft: { kind: majority, status: raft } }
join: [{ title: Join, run: join }]
actions: { clean: { title: Clean up, on: lab, steps: [{ title: Clean, run: clean }] } }`);

/** Starts a three-node lab of {@link raftFile} that node-1 leads. */
export async function startHealthyRaftLab(): Promise<StatusLab> {
  const lab = new StatusLab(raftFile);
  lab.says = (_, n) => buildRaftStatus(n, 1);
  return lab.start();
}
