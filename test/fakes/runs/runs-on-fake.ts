import type { ExecResult } from '../../../electron/engines/node-access.ts';
import { recipes } from '../../../electron/products/index.ts';
import type { LiveRunsDependencies } from '../../../electron/core/runs/live-runs.ts';
import { Runs } from '../../../electron/core/runs/runs.ts';
import type { RunsDeps } from '../../../electron/core/runs/deps.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { FakeEngine } from '../engines/fake-engine.ts';
import type { FakeExec } from '../engines/fake-exec.ts';
import { getFakeReplication } from '../shared/traits.ts';
import { everyNeedAllowed } from '../../../electron/core/runs/need-consents.ts';

/** A token as `microovn cluster add` prints it. */
export const secret = `eyJzZWNyZXQiOi${'J0b2tlbiI6IjEyMzQ1Njc4OTAi'.repeat(4)}`;

/**
 * A fixture for tests of `Runs` (which executes plans) on a fake engine. It uses the real OVN recipes. By default,
 * every command in a node succeeds and every wait step ends immediately.
 */
export class RunsOnFake {
  readonly engine = new FakeEngine();
  /** The log of all commands run in nodes, e.g. `node-1: sv up ovn-nb`. */
  typed: string[] = [];
  readonly events: Omit<LabEvent, 'timestamp'>[] = [];
  /** Labs and nodes whose terminals were closed. */
  readonly closed: string[] = [];
  /** If set, every wait step reports this text as its unmet condition and blocks until it is cancelled. */
  unmet: string | null = null;
  runs: Runs;

  constructor() {
    this.engine.imageTags.add('quorate/ovn:1').add('quorate/microovn:1');
    this.engine.onExec = respondPerCommand((args, node) => {
      this.typed.push(`${node}: ${args.join(' ')}`);
      return args[2] === 'add' ? { stdout: `${secret}\n` } : {};
    });
    this.runs = this.makeRuns();
  }

  /** Creates a new `Runs` on the same engine, like a second backend that knows nothing of the existing runs. */
  makeRuns(overrides: Pick<LiveRunsDependencies, 'lockLab' | 'openChanges'> = {}): Runs {
    const labs: RunsDeps['labs'] = {
      requireResources: async (lab) => {
        const found = await this.engine.list(lab);
        if (found.nodes.length + found.networks.length === 0)
          throw new LabError('input/unknown', `There is no lab ${lab}.`);
        return found;
      },
      inspect: (lab) => buildUnformedView(this.engine, lab),
      keepObserving: () => () => undefined,
      waitFor: async (_lab, _unmet, { signal, onUnmet }) => {
        if (this.unmet === null) return;
        onUnmet?.(this.unmet);
        await new Promise((_resolve, reject) =>
          signal.addEventListener('abort', () => reject(new LabError('cancelled', 'Cancelled.'))),
        );
      },
      setRun: () => undefined,
      recordEvent: (_lab, event) => this.events.push(event),
    };
    const images: RunsDeps['images'] = {
      tag: async (name) => `quorate/${name}:1`,
      ensure: async (name) => {
        this.engine.imageTags.add(`quorate/${name}:1`);
        return `quorate/${name}:1`;
      },
    };
    const closeTerminals = (lab: string, node?: string) => this.closed.push(node ?? lab);
    return new Runs({
      engine: this.engine,
      labs,
      images,
      recipes,
      needConsents: everyNeedAllowed,
      closeTerminals,
      ...overrides,
    });
  }

  /** Deploys the lab `a`, and waits until the run has ended. */
  async deploy(recipe: string, nodes = 3): Promise<RunView> {
    const { runId } = await this.runs.deploy({ recipe, name: 'a', nodes });
    return this.runs.waitUntilSettled(runId);
  }

  /** Returns the total number of containers and networks in the engine. */
  async countResources(): Promise<number> {
    const found = await this.engine.list();
    return found.nodes.length + found.networks.length;
  }
}

/** Splits an exec into its commands. A chain contains several, each preceded by its number of arguments. */
function splitCommands(command: readonly string[]): readonly (readonly string[])[] {
  if (command[3] !== 'chain') return [command];
  const args = command.slice(4);
  const commands: string[][] = [];
  while (args.length > 0) commands.push(args.splice(0, Number(args.shift())));
  return commands;
}

/**
 * Creates an `onExec` handler that calls `respond` for each command of an exec. For a chain, it prints the markers that
 * delimit each command's output, and stops at the first failure.
 */
export function respondPerCommand(respond: (args: readonly string[], node: string) => Partial<ExecResult>) {
  return ({ command, node }: FakeExec): Partial<ExecResult> => {
    const commands = splitCommands(command);
    if (commands.length === 1) return respond(commands[0] ?? [], node.node);
    let stdout = '';
    for (const [index, args] of commands.entries()) {
      const { stdout: printed = '', stderr = '', exitCode = 0 } = respond(args, node.node);
      stdout += `\u001e${index}\u001e${printed}${stderr}\u001e${index} ${exitCode}\u001e`;
      if (exitCode !== 0) return { stdout, exitCode };
    }
    return { stdout };
  };
}

/** Builds the view of a lab in which no node has joined the cluster yet. */
async function buildUnformedView(engine: FakeEngine, lab: string): Promise<LabView> {
  const { nodes } = await engine.list(lab);
  const answers = { source: 'test', observedAt: 1, answers: true };
  const replica = (node: string) => ({ node, kind: 'none' as const, servers: [], ...answers, answers: false });
  const databases = ['nb', 'sb'].map((id) => ({
    id,
    short: id,
    ...getFakeReplication('ovsdb-raft'),
    replicas: nodes.map(({ node }) => replica(node)),
  }));
  return {
    name: lab,
    nodes: nodes.map(({ node }) => ({ name: node, services: [], answers })),
    databases,
    members: [],
    logical: { chassis: [] },
    networks: [],
  } as unknown as LabView;
}
