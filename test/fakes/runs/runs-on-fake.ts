import type { ExecResult } from '../../../electron/engines/node-access.ts';
import { recipes } from '../../../electron/products/index.ts';
import type { RunsParts } from '../../../electron/core/runs/live-runs.ts';
import { Runs } from '../../../electron/core/runs/runs.ts';
import type { RunsDeps } from '../../../electron/core/runs/deps.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { FakeEngine } from '../engines/fake-engine.ts';
import type { FakeExec } from '../engines/fake-exec.ts';
import { replicationOf } from '../shared/traits.ts';

/** A token as `microovn cluster add` prints it. */
export const secret = `eyJzZWNyZXQiOi${'J0b2tlbiI6IjEyMzQ1Njc4OTAi'.repeat(4)}`;

/**
 * The runs of a backend with a fake engine. The recipes of OVN are the real ones, every command on a node succeeds, and
 * labs are healthy immediately.
 */
export class RunsOnFake {
  readonly engine = new FakeEngine();
  /** All commands on nodes, e.g. `node-1: sv up ovn-nb`. */
  typed: string[] = [];
  readonly events: Omit<LabEvent, 'timestamp'>[] = [];
  /** Labs and nodes whose terminals were closed. */
  readonly closed: string[] = [];
  /** What is always missing in each wait, in words. Null if nothing is. */
  unmet: string | null = null;
  runs: Runs;

  constructor() {
    this.engine.imageTags.add('quorate/ovn:1').add('quorate/microovn:1');
    this.engine.onExec = answering((words, node) => {
      this.typed.push(`${node}: ${words.join(' ')}`);
      return words[2] === 'add' ? { stdout: `${secret}\n` } : {};
    });
    this.runs = this.makeRuns();
  }

  /** Creates the runs of another backend, which does not know the existing ones. */
  makeRuns(more: Pick<RunsParts, 'lockLab'> = {}): Runs {
    const labs: RunsDeps['labs'] = {
      find: async (lab) => {
        const found = await this.engine.list(lab);
        if (found.nodes.length + found.networks.length === 0)
          throw new LabError('input/unknown', `There is no lab ${lab}.`);
        return found;
      },
      inspect: (lab) => viewOf(this.engine, lab),
      hold: () => () => undefined,
      waitFor: async (_lab, _unmet, { signal, onUnmet }) => {
        if (this.unmet === null) return;
        onUnmet?.(this.unmet);
        await new Promise((_resolve, reject) =>
          signal.addEventListener('abort', () => reject(new LabError('cancelled', 'Cancelled.'))),
        );
      },
      setRun: () => undefined,
      record: (_lab, event) => this.events.push(event),
    };
    const images: RunsDeps['images'] = {
      tag: async (name) => `quorate/${name}:1`,
      ensure: async (name) => {
        this.engine.imageTags.add(`quorate/${name}:1`);
        return `quorate/${name}:1`;
      },
    };
    const closeTerminals = (lab: string, node?: string) => this.closed.push(node ?? lab);
    return new Runs({ engine: this.engine, labs, images, recipes, closeTerminals, ...more });
  }

  /** Deploys the lab `a`, and waits until the run has ended. */
  async deploy(recipe: string, nodes = 3): Promise<RunView> {
    const { runId } = await this.runs.deploy({ recipe, name: 'a', nodes });
    return this.runs.done(runId);
  }

  /** Number of all containers and networks. */
  async everything(): Promise<number> {
    const found = await this.engine.list();
    return found.nodes.length + found.networks.length;
  }
}

/** The commands of one exec. A chain contains several, each preceded by its number of words. */
function commandsOf(command: readonly string[]): readonly (readonly string[])[] {
  if (command[3] !== 'chain') return [command];
  const words = command.slice(4);
  const commands: string[][] = [];
  while (words.length > 0) commands.push(words.splice(0, Number(words.shift())));
  return commands;
}

/** Uses `answer` for each command of an exec, and prints the markers of a chain. */
export function answering(answer: (words: readonly string[], node: string) => Partial<ExecResult>) {
  return ({ command, node }: FakeExec): Partial<ExecResult> => {
    const commands = commandsOf(command);
    if (commands.length === 1) return answer(commands[0] ?? [], node.node);
    let stdout = '';
    for (const [index, words] of commands.entries()) {
      const { stdout: printed = '', stderr = '', exitCode = 0 } = answer(words, node.node);
      stdout += `\u001e${index}\u001e${printed}${stderr}\u001e${index} ${exitCode}\u001e`;
      if (exitCode !== 0) return { stdout, exitCode };
    }
    return { stdout };
  };
}

/** A view of the lab before any node is a member. */
async function viewOf(engine: FakeEngine, lab: string): Promise<LabView> {
  const { nodes } = await engine.list(lab);
  const answers = { source: 'test', observedAt: 1, answers: true };
  const replica = (node: string) => ({ node, kind: 'none' as const, servers: [], ...answers, answers: false });
  const databases = ['nb', 'sb'].map((id) => ({
    id,
    short: id,
    ...replicationOf('ovsdb-raft'),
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
