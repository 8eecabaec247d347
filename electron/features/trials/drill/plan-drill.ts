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

interface Stores {
  readonly open: OpenTrials;
  readonly results: Pick<Results, 'keepDrill'>;
}

/** @throws LabError 'input/*' | 'lab/busy' before anything was done */
export async function planDrill(deps: RunsDeps, name: string, asked: DrillAsked, stores: Stores): Promise<RunPlan> {
  const lab = await readTrialLab(deps, name);
  await stores.open.refuseOthers(name, lab.found);
  return drillIn(deps, lab, asked, stores);
}

/** The same for a lab that was read. @throws LabError 'input/*' */
export function drillIn(deps: RunsDeps, lab: TrialLab, asked: DrillAsked, { open, results }: Stores): RunPlan {
  const { recipe, canary, request, view } = lab;
  const database = wholeDatabase(lab);
  const target = chooseTarget(asked, view, database, canary.workloads?.targets);
  const from = chooseWriter(asked, view, database, target);
  const leader = leaderOf(database);
  const drillRequest: DrillRequest = { ...lab, nodes: holdersIn(lab), target, fault: asked.fault };
  const fault = planFault(asked.fault, foundNode(lab, target), deps.engine, canary);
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
    asked,
  };
  const record = newRecord('drill', lab.found, { clients: servingIn(lab), leaders: leader === null ? [] : [leader] });
  const trial = new Trial(deps, lab, record, open);
  const drill = new Drill(subject, instrumentsOf(trial, subject));
  const guard = new DrillGuard(recipe, canary, drillRequest, asked);
  const run = new DrillRun(trial, { subject, drill, fault, promotion, guard, results });
  const about = { kind: 'drill', lab: request.name, title: `Drill: ${fault.title.toLowerCase()}` } as const;
  const planOf = (how: 'conduct' | 'repair'): RunPlan => ({
    ...trialRun(deps, about, { conduct: (stage) => run[how](stage), isBack: () => run.isBack() }),
    drill: () => drill.view(),
    after: () => (run.isBroken ? planOf('repair') : null),
  });
  return planOf('conduct');
}

function instrumentsOf(trial: Trial, { target, from }: DrillSubject): Instruments {
  const { deps, name, lab, clients, rows, sockets } = trial;
  const endpoints = lab.canary.workloads?.ping(lab.view, target, from) ?? null;
  const moving = movingAddress(lab.view, clients.parts.on(from).remotes);
  return {
    clients,
    rows,
    watch: (onView, onGone) => passOnViews(deps, name, onView, onGone),
    arrivals:
      moving &&
      ((onArrival) => {
        const nodes = new Map(holdersIn(lab).map((node) => [node, sockets.of(node)]));
        return watchAddress(nodes, moving.address, (node, at) => onArrival(moving.name, node, at));
      }),
    path: endpoints && ((onChange) => new DataPath(endpoints, sockets.of(endpoints.from.node), Date.now, onChange)),
  };
}
