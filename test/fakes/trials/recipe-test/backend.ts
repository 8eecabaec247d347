import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { FoundResources } from '../../../../electron/engines/found-resources.ts';
import type { ExecResult } from '../../../../electron/engines/node-access.ts';
import { readRecipeFile } from '../../../../electron/core/recipe-folders/format/read-recipe-file.ts';
import type { RecipeFile } from '../../../../electron/core/recipe-folders/format/recipe-file.ts';
import type { RecipeTestBackend, ScriptCall } from '../../../../electron/features/trials/scripted/backend.ts';
import { SimulatedCluster, type SimulatedFlaws } from './cluster.ts';
import { OpenTrials } from '../../../../electron/features/trials/open-trials.ts';
import { RecordsInMemory } from '../backend.ts';

/**
 * Builds a recipe whose scripts are only keywords, which {@link SimulatedBackend} interprets.
 * @param extraYaml further lines of its recipe.yaml
 */
export function simulatedRecipe(kind: 'majority' | 'primary', extraYaml = ''): RecipeFile {
  const { recipe, problems } = readRecipeFile(`
format: 1
name: demo
services: { server: { run: server } }
databases:
  db: { kind: ${kind}, service: server, status: status${kind === 'primary' ? ', promotedBy: { title: Manager }' : ''} }
bootstrap: [{ title: Form, run: form }]
join: [{ title: Join, run: join }]
leave: [{ title: Leave, run: leave }]
canary: { failover: 6, write: write $drill $n, has: has $drill $n, list: list, remove: remove $drill }
${extraYaml}`);
  if (recipe === null) throw new Error(JSON.stringify(problems));
  return recipe;
}

const stateAfterAction = {
  kill: { state: 'stopped' },
  stop: { state: 'stopped' },
  start: { state: 'running', serves: true },
  restart: { state: 'running', serves: true },
  pause: { state: 'paused' },
  resume: { state: 'running' },
  cut: { cut: true },
  reconnect: { cut: false },
} as const satisfies Record<NodeAction, object>;

type CallInput = LabRequest & { lab: string; node: string; action: NodeAction };

const execResult = (succeeds: boolean, stdout = '', stderr = ''): ExecResult => ({
  exitCode: succeeds ? 0 : 1,
  stdout,
  stderr,
  timedOut: false,
});

/**
 * A simulated backend on which `quorate recipe test` itself is tested. Each lab is an in-memory
 * {@link SimulatedCluster} with the given flaws, scripts are interpreted by keyword, and every run completes at once.
 */
export class SimulatedBackend implements RecipeTestBackend {
  readonly labs = new Map<string, SimulatedCluster>();
  /** The log of every change to a lab, e.g. `kill node-1`. */
  readonly log: string[] = [];
  /** The largest number of labs that existed at the same time. */
  mostLabs = 0;
  /**
   * Replaces the results of scripts, keyed by a script's first word. An override that returns null leaves the default
   * result.
   */
  readonly overrides = new Map<string, (values: Readonly<Record<string, string>>) => Partial<ExecResult> | null>();
  /** Called before each change. A test can throw from it to make the change fail. */
  onChange: (line: string) => void = () => undefined;
  readonly #snapshotRows = new Map<string, Set<string>>();

  constructor(
    private readonly kind: 'majority' | 'primary',
    private readonly flaws: SimulatedFlaws = {},
  ) {}

  readonly records = new RecordsInMemory();
  readonly openTrials = new OpenTrials(this.records);

  readonly engine = {
    list: (labFilter?: string) => {
      const labs = [...this.labs.keys()].filter((lab) => labFilter === undefined || lab === labFilter);
      const nodes = labs.flatMap((lab) =>
        [...this.#cluster(lab).nodes].map(([node, { state, cut }]) => ({
          lab,
          node,
          name: node,
          state,
          attachedNetworks: cut ? [] : [{}],
        })),
      );
      return Promise.resolve({
        nodes,
        networks: labs.map((lab) => ({ lab, name: lab, labels: {} })),
      } as unknown as FoundResources);
    },
  };

  readonly client = {
    call: async (name: string, input: CallInput) => this.#call(name, input),
    subscribe: (name: string, { lab }: CallInput, onValue: (value: unknown) => void) => {
      if (name === 'run') {
        onValue({ state: 'done', steps: [] });
        return () => undefined;
      }
      const cluster = this.#cluster(lab);
      const timer = setInterval(() => {
        cluster.tick();
        onValue(cluster.view());
      }, 500);
      return () => clearInterval(timer);
    },
  } as unknown as RecipeTestBackend['client'];

  async runScript({ name }: LabView, node: string, { text, extraVariables = {} }: ScriptCall): Promise<ExecResult> {
    const cluster = this.#cluster(name);
    const { state, serves } = cluster.nodes.get(node) ?? {};
    if (state !== 'running') throw new LabError('node/not-running', `${node} is not running.`);
    const [keyword = ''] = text.split(' ');
    const override = this.overrides.get(keyword)?.(extraVariables) ?? null;
    if (override !== null) return { ...execResult(true), ...override };
    const row = `${extraVariables['drill']} ${extraVariables['n']}`;
    const canWrite = cluster.acceptsWrites && cluster.isServing(node);
    const { acknowledges } = this.flaws;
    if (keyword === 'write' && canWrite) cluster.rows.add(row);
    if (keyword === 'write')
      return execResult(canWrite || acknowledges === 'everything' || (acknowledges === 'refusals' && serves === true));
    if (keyword === 'has') return execResult(serves === true && cluster.rows.has(row));
    if (keyword === 'list') return execResult(canWrite, [...cluster.rows].join('\n'));
    if (keyword === 'status') return execResult(true, JSON.stringify({ role: cluster.getRole(node) }));
    if (keyword === 'remove')
      cluster.rows = new Set([...cluster.rows].filter((one) => !one.startsWith(`${extraVariables['drill']} `)));
    if (keyword === 'no-promotion') cluster.change(node, { promotable: false });
    if (text.includes('sed -i'))
      cluster.change(node, { crashes: text.includes('missing.conf'), serves: !text.includes('missing.conf') });
    else if (text.includes('systemctl')) cluster.change(node, { serves: text.includes('systemctl start') });
    return execResult(
      true,
      text.includes('systemctl stop') ? 'server\n' : '',
      text.includes('TIMEFORMAT') ? '0.012 0.008\n' : '',
    );
  }

  async runLeaveSteps({ name }: LabView, node: string): Promise<void> {
    this.#cluster(name).change(node, { serves: false });
    this.#logChange(`leave ${node}`);
  }

  #call(name: string, input: CallInput): unknown {
    const { lab, node, action } = input;
    const run = { runId: 'run' };
    if (name === 'snapshot.list') return [];
    if (name === 'lab.recipe') return { card: { actions: [], canResize: true } };
    if (name === 'lab.inspect') return this.#cluster(lab).view();
    this.#logChange(name === 'node.act' ? `${action} ${node}` : name);
    if (name === 'lab.deploy') {
      this.labs.set(input.name, new SimulatedCluster(input, this.kind, this.flaws));
      this.mostLabs = Math.max(this.mostLabs, this.labs.size);
      return run;
    }
    const cluster = this.#cluster(lab);
    if (name === 'lab.destroy') this.labs.delete(lab);
    if (name === 'node.act' && !(action === 'restart' && this.flaws.restart === 'fails'))
      cluster.change(node, stateAfterAction[action]);
    if (action === 'restart' && this.flaws.restart === 'erases') cluster.rows.clear();
    if (name === 'lab.act')
      for (const one of cluster.nodes.keys())
        cluster.change(one, { ...stateAfterAction[action], serves: this.flaws.cannotStartCold !== true });
    if (name === 'member.add') return { ...run, node: cluster.add() };
    if (name === 'member.remove') cluster.remove(node);
    if (name === 'member.replace') cluster.change(node, { state: 'running', serves: true });
    if (name === 'lab.action' && this.flaws.actionsErase) cluster.rows.clear();
    if (name === 'snapshot.take') this.#snapshotRows.set(lab, new Set(cluster.rows));
    if (name === 'snapshot.restore') cluster.rows = new Set(this.#snapshotRows.get(lab));
    return run;
  }

  #logChange(line: string): void {
    this.onChange(line);
    this.log.push(line);
  }

  #cluster(lab: string): SimulatedCluster {
    const cluster = this.labs.get(lab);
    if (cluster === undefined) throw new LabError('input/unknown', `There is no lab ${lab}.`);
    return cluster;
  }
}
