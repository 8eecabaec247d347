import type { DrillAsked, DrillView } from '../../../shared/model/drill.ts';
import { LabError, toWireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';
import { actOnNode, type NodeActionDeps } from '../../engines/node-actions.ts';
import type { Engine } from '../../engines/engine.ts';
import type { ExecutionDeps } from '../../steps/execution.ts';
import { commandLine } from '../../steps/command-line.ts';
import { plainOperator } from '../../steps/plain-operator.ts';
import { procedureStep } from '../../recipes/commands.ts';
import type { NodeCommand, Operator, Step, Task } from '../../steps/step.ts';
import type { DrillRequest, Lab, Recipe } from '../../recipes/recipe.ts';
import { watchAddress } from './address-watch.ts';
import { planFault } from './planned-fault.ts';
import { Canary } from '../clients/writer.ts';
import { NodeClients } from '../clients/node-clients.ts';
import { Comeback } from './comeback.ts';
import { DataPath } from './data-path.ts';
import { DrillGuard } from './drill-guard.ts';
import { Drill } from './drill.ts';
import { passOnViews, foundNode, movingAddress, openSockets } from './reach.ts';
import { leaderOf, missingAfterRepair } from './roles.ts';
import { chooseTarget, chooseWriter, runningAmong } from './targets.ts';
import type { Catalogue } from '../../recipes/catalogue.ts';
import { newSeries } from '../../recipes/series.ts';

export interface DrillPlanDeps {
  readonly engine: Engine;
  readonly labs: ExecutionDeps['labs'] & NodeActionDeps['labs'];
  readonly recipes: Catalogue;
  /** Saves the result of a drill in the shared history. Missing if there is none. */
  readonly saveDrill?: (drill: DrillView) => Promise<void>;
}

export interface DrillPlan {
  readonly title: string;
  readonly steps: readonly Step[];
  readonly view: () => DrillView;
  /** The steps that bring the node back after the drill has ended. Null if there is nothing to bring back. */
  readonly repair: () => readonly Step[] | null;
}

/** The id of the step that repairs the fault, named after the option `--restore`. */
const repairStep = 'restore';

/** Time limit in ms for steps that have limits of their own. */
const outerLimit = 900_000;

/** Milliseconds until the server of a node that was brought back responds. */
const backLimit = 60_000;

/** Plans a drill as the steps of a run. @throws LabError 'input/*' before anything was done */
export function planDrill(
  deps: DrillPlanDeps,
  { recipe, ...lab }: Lab & { readonly recipe: Recipe },
  asked: DrillAsked,
): DrillPlan {
  const { canary } = recipe;
  const { request, view } = lab;
  if (canary === undefined)
    throw new LabError('input/invalid', `Drills are not available for ${recipe.info.title}.`, { field: 'lab' });
  const database = view?.databases.find(({ id }) => id === canary.database);
  if (view === null || database === undefined)
    throw new LabError('source/silent', `The leader of ${request.name} is unknown.`, {
      fix: `\`quorate finish ${request.name}\``,
    });
  if (view.state === 'incomplete')
    throw new LabError('input/invalid', `${request.name} is only partly deployed.`, {
      field: 'lab',
      fix: `\`quorate finish ${request.name}\``,
    });
  // Bringing a node back would erase the writes of one side, and no failover could be told from the split.
  const { state, leaders } = tallyOf(database);
  if (state === 'split')
    throw new LabError('input/invalid', `${database.title} is split: ${listed(leaders)} take writes.`, {
      field: 'lab',
      fix: "End the split first. The lab's warning says how.",
    });
  const { workloads } = canary;
  const target = chooseTarget(asked, view, database, workloads?.targets);
  const from = chooseWriter(asked, view, database, target);
  const nodes = database.replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node);
  const drillRequest: DrillRequest = { ...lab, view, nodes: nodes.toSorted(), target, fault: asked.fault };
  const broken = foundNode(lab, target);
  const fault = planFault(asked.fault, broken, deps.engine, {
    kill: canary.killServer(target),
    start: canary.startServer?.(target) ?? null,
  });
  const sockets = openSockets(deps.engine, lab);
  const id = newSeries();
  const { remedy } = fault;
  const promotion = canary.promote?.(drillRequest) ?? [];
  // The commands that have run. The returning node becomes a backup only in the databases that were promoted,
  // because it can be the only active one of the others.
  const promoting: NodeCommand[] = [];
  const rejoining = (typed: readonly NodeCommand[]) => canary.rejoin?.(drillRequest, typed) ?? [];
  const clientOn = (node: string) =>
    canary.client({
      request,
      subnets: lab.subnets,
      nodes: drillRequest.nodes,
      node,
      sockets: sockets.of(node),
      exec: sockets.exec,
    });
  const client = clientOn(from);
  const endpoints = workloads?.ping(view, target, from) ?? null;
  const moving = movingAddress(view, client.remotes);
  const operator = plainOperator(deps.engine, lab.found);
  const type = (command: NodeCommand) => operator.run(command);
  const guard = new DrillGuard(recipe, canary, drillRequest, asked);
  const whenBack = async () => {
    let last = view;
    const unmet = (now: LabView) => missingAfterRepair((last = now), database.id, target);
    const timeout = backLimit * (broken.timeoutFactor ?? 1);
    await deps.labs.waitFor(request.name, unmet, { timeout, signal: new AbortController().signal });
    return last;
  };
  const isReadable = asked.fault === 'cut';
  const comeback = new Comeback({
    isReadable,
    wake: async () => {
      const by = remedy?.by ?? null;
      if (typeof by === 'string') await actOnNode(deps, request.name, target, by);
      else if (by !== null) await type(by);
    },
    commands: () => rejoining(promoting),
    check: (shown) => guard.beforeRejoin(shown, whenBack),
    operator,
  });
  const drill = new Drill(
    {
      lab: request.name,
      recipe: request.recipe,
      ...(canary.way === undefined ? {} : { way: canary.way(request) }),
      database: { id: database.id, title: database.title },
      target,
      led: target === leaderOf(database),
      from,
      fault,
      rejoining: () => linesOf(rejoining(promoting)),
      moves: remedy === null ? [] : (workloads?.movesFrom(view, target) ?? []),
      asked,
    },
    {
      id,
      now: Date.now,
      canary: (hooks) => new Canary({ ...hooks, drill: id, client, now: Date.now }),
      clients: new NodeClients(id, runningAmong(drillRequest.nodes, view), clientOn, Date.now),
      watch: (onView, onGone) => passOnViews(deps, request.name, onView, onGone),
      arrivals:
        moving === null
          ? null
          : (onArrival) => {
              const nodes = new Map(drillRequest.nodes.map((node) => [node, sockets.of(node)]));
              return watchAddress(nodes, moving.address, (node, at) => onArrival(moving.name, node, at));
            },
      path:
        endpoints === null
          ? null
          : (onChange) => new DataPath(endpoints, sockets.of(endpoints.from.node), Date.now, onChange),
      repair: () => comeback.finish(),
      release: () => sockets.close(),
    },
  );
  // A history that cannot be written must not fail the drill.
  const keep = async (task: Task) =>
    deps.saveDrill?.(drill.view()).catch((error: unknown) => task.note(toWireError(error).message));
  // Saves the result before the node is brought back, because that can fail. The final result replaces it.
  const readBack = async (task: Task) => {
    await drill.readBack(task);
    await keep(task);
  };
  const promote = async () => {
    drill.promotionStarted();
    for (const command of promotion) {
      await type(command);
      promoting.push(command);
      drill.commandEnded();
    }
  };
  const work = (
    step: string,
    title: string,
    run: (task: Task) => Promise<void>,
    more: Partial<WorkStep> = {},
  ): Step => ({
    kind: 'work',
    id: step,
    title,
    timeout: outerLimit,
    lines: [],
    run: (task) => endingOnFailure(drill, task, () => run(task)),
    ...more,
  });
  const checking = (step: string, title: string, run: (shown: Operator) => Promise<string>) =>
    procedureStep(step, title, (shown) =>
      run(shown).catch(async (error: unknown) => {
        await drill.undo('rows');
        throw error;
      }),
    );
  const check = async (shown: Operator) => {
    const result = await guard.beforeFault(shown);
    await drill.nextWrite();
    return result;
  };
  /** @param commands those that make the node follow */
  const repairSteps = (commands: readonly NodeCommand[], end: (task: Task) => Promise<void>): readonly Step[] => {
    const title = `Bring ${target} back`;
    if (remedy === null) return [];
    if (commands.length === 0) return [work(repairStep, title, end, { lines: remedy.lines })];
    const wake = work('wake', title, () => comeback.wake(), { lines: remedy.lines });
    const compare = checking('guard-rejoin', `Check what only ${target} has`, (shown) => comeback.check(shown));
    return [
      ...(isReadable ? [compare, wake] : [wake, compare]),
      work(repairStep, `Let ${target} follow`, end, { lines: linesOf(commands) }),
    ];
  };
  const steps = [
    work('baseline', `Write to ${database.title} every 200 ms from ${from}`, (task) => drill.baseline(task), {
      undo: () => drill.undo('rows'),
    }),
    // The canary writes meanwhile, so a follower that only seems to be connected falls behind.
    ...(guard.isNeeded ? [checking('guard', 'Check that your data survives the fault', check)] : []),
    work('strike', fault.title, (task) => drill.breakNode(task), {
      lines: fault.lines,
      undo: () => drill.undo('fault'),
    }),
    ...(promotion.length === 0
      ? []
      : [
          work('promote', 'Promote another server, as an operator would', promote, {
            lines: linesOf(promotion),
          }),
        ]),
    work('measure', 'Wait until writes work and the cluster is stable', (task) => drill.measure(task)),
    work('read-back', 'Check each acknowledged write', readBack),
    // These only run if the whole promotion succeeded.
    ...(asked.restore ? repairSteps(rejoining(promotion), (task) => drill.repair(task)) : []),
    work('remove', "Remove the canary's rows", async (task) => {
      await drill.remove(task);
      task.note(drill.view().left ?? '');
      drill.end();
      await keep(task);
    }),
  ];
  const repairing = () =>
    remedy === null ? null : repairSteps(rejoining(promoting), (task) => drill.repairLater(task));
  return {
    title: `Drill: ${fault.title.toLowerCase()}`,
    steps,
    view: () => drill.view(),
    repair: repairing,
  };
}

const linesOf = (commands: readonly NodeCommand[]) =>
  commands.map((command) => ({ on: command.node, line: commandLine(command) }));

type WorkStep = Pick<Extract<Step, { kind: 'work' }>, 'lines' | 'undo'>;

/** Removes the canary's rows if a step fails. If the drill is cancelled, its run does that. */
async function endingOnFailure(drill: Drill, task: Task, run: () => Promise<void>): Promise<void> {
  try {
    await run();
  } catch (error) {
    if (!task.signal.aborted) {
      await drill.remove(task);
      drill.end();
    }
    throw error;
  }
}
