import type { DrillAsked } from '../../../../shared/model/drill.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import type { RunPlan } from '../../../core/runs/run-plan.ts';
import type { DrillRequest } from '../../../core/recipes/recipe.ts';
import { leaderOf } from '../checks/stable.ts';
import { newRecord, type OpenTrials } from '../open-trials.ts';
import type { Results } from '../results.ts';
import { trialRun } from '../run-trial.ts';
import {
  foundNode,
  holdersIn,
  passOnViews,
  readTrialLab,
  servingIn,
  wholeDatabase,
  type TrialLab,
} from '../trial-lab.ts';
import { Trial } from '../trial.ts';
import { movingAddress, watchAddress } from './address-watch.ts';
import { DataPath } from './data-path.ts';
import { DrillGuard } from './drill-guard.ts';
import { DrillRun, type Promotion } from './drill-run.ts';
import { Drill, type Instruments } from './drill.ts';
import { linesOf, planFault } from './planned-fault.ts';
import type { DrillSubject } from './subject.ts';
import { chooseTarget, chooseWriter } from './targets.ts';

interface DrillStores {
  readonly open: OpenTrials;
  readonly results: Pick<Results, 'keepDrill'>;
}

/**
 * Plans a drill: a run that breaks one node while clients write, and measures the downtime and the lost writes.
 * @throws LabError 'input/*' | 'lab/busy' before anything is changed
 */
export async function planDrill(
  deps: RunsDeps,
  name: string,
  options: DrillAsked,
  stores: DrillStores,
): Promise<RunPlan> {
  const lab = await readTrialLab(deps, name);
  await stores.open.refuseOthers(name, lab.found);
  return drillIn(deps, lab, options, stores);
}

/**
 * Builds the plan of a drill for a lab that has already been read. It does not check for other trials.
 * @throws LabError 'input/*'
 */
export function drillIn(deps: RunsDeps, lab: TrialLab, options: DrillAsked, { open, results }: DrillStores): RunPlan {
  const { recipe, canary, request, view } = lab;
  const database = wholeDatabase(lab);
  const target = chooseTarget(options, view, database, canary.workloads?.targets);
  const from = chooseWriter(options, view, database, target);
  const leader = leaderOf(database);
  const drillRequest: DrillRequest = { ...lab, nodes: holdersIn(lab), target, fault: options.fault };
  const fault = planFault(options.fault, foundNode(lab, target), deps.engine, canary);
  const { remedy } = fault;
  const promotion: Promotion = {
    heir: canary.heir?.(drillRequest) ?? null,
    commands: canary.promote?.(drillRequest) ?? [],
    typed: [],
    rejoin: () => canary.rejoin?.(drillRequest, promotion.typed) ?? [],
  };
  const subject: DrillSubject = {
    lab: request.name,
    recipe: request.recipe,
    ...(canary.way === undefined ? {} : { way: canary.way(request) }),
    database: { id: database.id, title: database.title },
    target,
    led: target === leader,
    from,
    done: fault.done,
    remedy: remedy && (() => [...remedy, ...linesOf(promotion.rejoin())]),
    moves: remedy === null ? [] : (canary.workloads?.movesFrom(view, target) ?? []),
    asked: options,
  };
  const record = newRecord('drill', lab.found, { clients: servingIn(lab), leaders: leader === null ? [] : [leader] });
  const trial = new Trial(deps, lab, record, open);
  const drill = new Drill(subject, createInstruments(trial, subject));
  const guard = new DrillGuard(recipe, canary, drillRequest, options);
  const run = new DrillRun(trial, { subject, drill, fault, promotion, guard, results });
  const runInfo = { kind: 'drill', lab: request.name, title: `Drill: ${fault.title.toLowerCase()}` } as const;
  const buildPlan = (phase: 'conduct' | 'repair'): RunPlan => ({
    ...trialRun(deps, runInfo, { conduct: (stage) => run[phase](stage), isBack: () => run.isBack() }),
    drill: () => drill.view(),
    after: () => (run.isBroken ? buildPlan('repair') : null),
  });
  return buildPlan('conduct');
}

function createInstruments(trial: Trial, { target, from }: DrillSubject): Instruments {
  const { deps, name, lab, clients, rows, sockets } = trial;
  const endpoints = lab.canary.workloads?.ping(lab.view, target, from) ?? null;
  const virtualAddress = movingAddress(lab.view, clients.parts.on(from).remotes);
  return {
    clients,
    rows,
    watch: (onView, onGone) => passOnViews(deps, name, onView, onGone),
    arrivals:
      virtualAddress &&
      ((onArrival) => {
        const nodes = new Map(holdersIn(lab).map((node) => [node, sockets.of(node)]));
        return watchAddress(nodes, virtualAddress.address, (node, at) => onArrival(virtualAddress.name, node, at));
      }),
    path: endpoints && ((onChange) => new DataPath(endpoints, sockets.of(endpoints.from.node), Date.now, onChange)),
  };
}
