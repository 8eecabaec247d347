import type { DrillParameters, DrillView } from '../../../../shared/model/drill.ts';
import type { WithChangedTimers } from '../../../../shared/model/timer.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import type { RunPlan } from '../../../core/runs/run-plan.ts';
import type { DrillRequest } from '../../../core/recipes/recipe.ts';
import { findDatabaseLeader } from '../checks/stable.ts';
import { createTrialRecord, type OpenTrials } from '../open-trials.ts';
import { readChangedTimers } from '../read-timers.ts';
import type { Results } from '../results.ts';
import { buildTrialRunPlan } from '../run-trial.ts';
import {
  requireNodeContainer,
  listReplicaNodes,
  subscribeToLabViews,
  readTrialLab,
  listServingNodes,
  requireUnsplitDatabase,
  type TrialLab,
} from '../trial-lab.ts';
import { Trial } from '../trial.ts';
import { findVirtualAddress, watchAddress } from './address-watch.ts';
import { DataPathMonitor } from './data-path.ts';
import { DrillGuard } from './drill-guard.ts';
import { DrillRun, type ManualPromotion } from './drill-run.ts';
import { DrillMeasurement, type DrillInstruments } from './drill-measurement.ts';
import { formatNodeAction, formatNodeCommands, planDrillFault } from './planned-fault.ts';
import type { DrillSubject } from './subject.ts';
import { chooseDrillTarget, chooseWriterNode } from './targets.ts';

interface DrillStores {
  readonly openTrials: OpenTrials;
  readonly results: Pick<Results, 'storeDrill'>;
}

/**
 * Plans a drill: a run that breaks one node while clients write, and measures the downtime and the lost writes.
 * @throws LabError 'input/*' | 'lab/busy' before anything is changed
 */
export async function planDrill(
  deps: RunsDeps,
  labName: string,
  options: DrillParameters,
  stores: DrillStores,
): Promise<RunPlan> {
  const lab = await readTrialLab(deps, labName);
  await stores.openTrials.assertNoOtherTrial(labName, lab.resources);
  return buildDrillPlan(deps, { ...lab, ...(await readChangedTimers(deps, lab)) }, options, stores);
}

/**
 * Builds the plan of a drill for a lab that has already been read, without checking for other trials. It chooses the
 * node to break (`target`) and the node to write from, and plans the fault and any manual promotion. The
 * product-specific parts come from `canary`, the recipe's description of its test client and its failover.
 */
export function buildDrillPlan(
  deps: RunsDeps,
  lab: TrialLab & WithChangedTimers,
  options: DrillParameters,
  { openTrials, results }: DrillStores,
): RunPlan {
  const { recipe, canary, request, view } = lab;
  const database = requireUnsplitDatabase(lab);
  const target = chooseDrillTarget(options, view, database, canary.workloads?.targetValidators);
  const writerNode = chooseWriterNode(options, view, database, target);
  const leader = findDatabaseLeader(database);
  const drillRequest: DrillRequest = { ...lab, nodes: listReplicaNodes(lab), target, fault: options.fault };
  const container = requireNodeContainer(lab, target);
  const fault = planDrillFault(options.fault, container, deps.engine, canary);
  // A fault has no repair commands if it only kills a server that a supervisor restarts.
  const { remedy: repairCommands } = fault;
  const isRestartedBySupervisor = repairCommands === null;
  // With automatic failover, this has no candidate and no commands. `DrillRun` adds each command to `executedCommands`
  // as it goes.
  const promotion: ManualPromotion = {
    candidate: canary.chooseCandidate?.(drillRequest) ?? null,
    commands: canary.buildPromoteCommands?.(drillRequest) ?? [],
    executedCommands: [],
    listRejoinCommands: () => canary.buildRejoinCommands?.(drillRequest, promotion.executedCommands) ?? [],
    listWriteBlockCommands: () =>
      canary.manualFailover?.buildWriteBlockCommands?.(target, {
        drill: drillRequest,
        executedCommands: promotion.executedCommands,
      }) ?? null,
  };
  // These are the commands of `DrillRun`'s repair, which keeps an old primary disconnected until it refuses writes.
  const listRepairCommands = (endFaultCommands: DrillView['remedy']): DrillView['remedy'] => {
    const rejoinCommands = promotion.listRejoinCommands();
    if (rejoinCommands.length === 0) return endFaultCommands;
    return [
      ...(options.fault === 'cut' ? [] : [...formatNodeAction('cut', container, deps.engine), ...endFaultCommands]),
      ...formatNodeCommands(promotion.listWriteBlockCommands()?.block ?? []),
      ...formatNodeAction('reconnect', container, deps.engine),
      ...formatNodeCommands(rejoinCommands),
    ];
  };
  const subject: DrillSubject = {
    lab: request.name,
    recipe: request.recipe,
    ...(canary.getClientRoute === undefined ? {} : { clientRoute: canary.getClientRoute(request) }),
    database: { id: database.id, title: database.title },
    target,
    wasLeader: target === leader,
    writerNode,
    faultEventText: fault.faultEventText,
    // A function, because the commands to rejoin depend on how far the promotion has got.
    getRepairCommands: isRestartedBySupervisor ? null : () => listRepairCommands(repairCommands),
    // The failover resources, such as a gateway, must move off the node before the drill ends. None has to if the
    // server comes back by itself.
    failoverResources: isRestartedBySupervisor ? [] : (canary.workloads?.listFailoverResources(view, target) ?? []),
    parameters: options,
    ...(lab.timers && { timers: lab.timers }),
  };
  const record = createTrialRecord('drill', lab.resources, {
    clients: listServingNodes(lab),
    leaders: leader === null ? [] : [leader],
  });
  const trial = new Trial(deps, lab, record, openTrials);
  const measurement = new DrillMeasurement(subject, createInstruments(trial, subject));
  const guard = new DrillGuard(recipe, canary, drillRequest, options);
  const drillRun = new DrillRun(trial, { subject, measurement, fault, promotion, guard, results });
  const runInfo = { kind: 'drill', lab: request.name, title: `Drill: ${fault.title.toLowerCase()}` } as const;
  // A drill has up to two runs, each named after the method of `DrillRun` that performs it. `conduct` is the drill
  // itself. If that leaves the node broken, it offers `repair` as a second run.
  const buildPlan = (phase: 'conduct' | 'repair'): RunPlan => ({
    ...buildTrialRunPlan(deps, runInfo, {
      conduct: (stage) => drillRun[phase](stage),
      isRolledBack: () => drillRun.isRolledBack(),
    }),
    getDrillView: () => measurement.view(),
    planRepair: () => (drillRun.isBroken ? buildPlan('repair') : null),
  });
  return buildPlan('conduct');
}

/**
 * Collects what a drill measures with: the test clients and the lab's views, and if the lab has them, a watch on its
 * virtual address and pings between workloads.
 */
function createInstruments(trial: Trial, { target, writerNode }: DrillSubject): DrillInstruments {
  const { deps, name: labName, lab, clients, rows, sockets } = trial;
  const pingEndpoints = lab.canary.workloads?.choosePingEndpoints(lab.view, target, writerNode) ?? null;
  const virtualAddress = findVirtualAddress(lab.view, clients.dependencies.createClient(writerNode).addresses);
  return {
    clients,
    rows,
    watchViews: (onView, onGone) => subscribeToLabViews(deps, labName, onView, onGone),
    watchAddressArrivals:
      virtualAddress === null
        ? null
        : (onArrival) => {
            const socketsByNode = new Map(listReplicaNodes(lab).map((node) => [node, sockets.forNode(node)]));
            return watchAddress(socketsByNode, virtualAddress.address, (node, at) =>
              onArrival(virtualAddress.name, node, at),
            );
          },
    startPings:
      pingEndpoints === null
        ? null
        : (onChange) =>
            new DataPathMonitor(pingEndpoints, sockets.forNode(pingEndpoints.from.node), Date.now, onChange),
  };
}
