import { LabError } from '../../../shared/errors.ts';
import type { InterruptedActionChoice } from '../../../shared/model/lab-file.ts';
import { memberActions, pickRequestedZone } from '../../../shared/model/member-actions.ts';
import type { NextAction } from '../../../shared/model/request.ts';
import { resolveNodesViaBackend } from '../../../shared/rpc/resolve-nodes.ts';
import { formatActionLine } from '../../core/requests/lab-changes.ts';
import { writeAppliedActions, type AppliedActions } from '../../core/runs/recovery/applied-actions.ts';
import type { LabFileDeps } from './deployed-lab-state.ts';
import type { ApplyPlan } from './plan-apply.ts';
import { listSecretNames, type SecretValues } from '../../../shared/model/secret-markers.ts';
import { requireAllSecrets } from '../../core/requests/request-secrets.ts';

type StartedRun = { readonly runId: string };

/** The user's choice for an apply, and the ways in which the command line and the app accompany it. */
export interface ApplyControls {
  /** Required if the plan has an interrupted action. */
  readonly interrupted: InterruptedActionChoice | undefined;
  /** The values of the markers in the plan's actions. */
  readonly secrets?: SecretValues | undefined;
  /** Once it has aborted, no further run is started. */
  readonly signal: AbortSignal;
  /** Waits until a run has succeeded. Otherwise it undoes the run, and throws. */
  readonly followRun: (runId: string) => Promise<unknown>;
  /** Wraps a call that creates a node, to ask for the recipe's approval. By default, a missing approval is an error. */
  readonly withApproval?: (call: () => Promise<StartedRun>) => Promise<StartedRun>;
  /** Gets a sentence that says which node a role has resolved to. */
  readonly report?: (sentence: string) => void;
}

/**
 * Checks that the user has chosen what to do with the plan's interrupted action, if it has one.
 * @throws LabError 'input/invalid' with this fix
 */
export function requireInterruptedChoice(
  { interruptedAction }: ApplyPlan,
  choice: InterruptedActionChoice | undefined,
  fix: string,
): void {
  if (interruptedAction !== null && choice === undefined)
    throw new LabError(
      'input/invalid',
      `An earlier apply did not finish ${formatActionLine(interruptedAction)}. It may be partly done.`,
      { fix },
    );
}

/**
 * Adds and removes nodes, then runs the new actions. Each change is a run, which the guard may refuse. Before and after
 * each action, the list of completed actions is stored in the lab, so that a later apply can resume.
 * @throws LabError the refusal or the error of a run; 'cancelled'
 */
export async function applyPlan(
  { client, engine }: LabFileDeps,
  plan: ApplyPlan,
  controls: ApplyControls,
): Promise<void> {
  requireInterruptedChoice(plan, controls.interrupted, 'Choose whether to repeat or to skip it.');
  const { changes } = plan;
  requireAllSecrets({ then: changes.actions }, controls.secrets);
  const { request, appliedActions: storedProgress } = plan.currentLab;
  const skipsInterruptedAction = plan.interruptedAction !== null && controls.interrupted === 'skip';
  const lab = request.name;
  const start = (action: NextAction) => startAction(client, lab, action, controls);
  const follow = ({ runId }: StartedRun) => controls.followRun(runId);
  let { seq: sequenceNumber } = storedProgress;
  // Each stored record of the progress gets the next sequence number.
  const storeProgress = (progress: Omit<AppliedActions, 'seq'>) => {
    sequenceNumber++;
    return writeAppliedActions(engine, lab, { ...progress, seq: sequenceNumber });
  };
  for (let added = 0; added < changes.add; added++)
    await follow(await start({ do: memberActions.add.id, with: { zone: changes.addZones?.[added] ?? '' } }));
  for (const node of changes.remove) await follow(await start({ do: memberActions.remove.id, on: node, with: {} }));
  let completedActions = storedProgress.actions;
  for (const [index, action] of changes.actions.entries()) {
    const isSkipped = index === 0 && skipsInterruptedAction;
    if (!isSkipped) {
      // `interrupted` is stored in advance, so that it remains set if this process dies during the action.
      await storeProgress({ actions: completedActions, interrupted: true });
      const run = await start(action).catch(async (error: unknown) => {
        // The action was refused before its first command ran, so it does not count as interrupted.
        await storeProgress({ actions: completedActions });
        throw error;
      });
      await follow(run);
    }
    completedActions = [...completedActions, action];
    await storeProgress({ actions: completedActions });
  }
}

/** Starts the run of one action. Adding and removing a member have RPC calls of their own. */
async function startAction(
  client: LabFileDeps['client'],
  lab: string,
  { do: actionId, on: nodeArg, with: settings }: NextAction,
  { signal, secrets, report = () => undefined, withApproval = (call) => call() }: ApplyControls,
): Promise<StartedRun> {
  if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
  const [node] = await resolveNodesViaBackend(
    client,
    { lab, words: nodeArg === undefined ? [] : [nodeArg] },
    report,
    signal,
  );
  if (actionId === memberActions.add.id)
    return withApproval(() => client.call('member.add', { lab, ...pickRequestedZone(settings) }));
  if (actionId === memberActions.remove.id)
    return client.call('member.remove', { lab, node: node ?? '', force: settings['force'] === true });
  const hasMarkers = listSecretNames(settings).length > 0;
  return client.call('lab.action', {
    lab,
    action: actionId,
    ...(node === undefined ? {} : { node }),
    settings,
    ...(hasMarkers && { secrets }),
  });
}
