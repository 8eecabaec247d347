import { LabError } from '../../../../shared/errors.ts';
import { usesVirtualMachines, type Setting } from '../../../../shared/model/request.ts';
import { commandsStep, nodeCommand } from '../../recipes/commands.ts';
import type { LabContext } from '../../recipes/lab.ts';
import { isSecret } from '../../../lib/secrets/is-secret.ts';
import type { NodeCommand, StepOf, CommandArgument } from '../../steps/step.ts';
import type { FileStep, RecipeFile } from '../format/recipe-file.ts';
import { sanitiseScriptText } from '../../../../shared/text/sanitise-script-text.ts';
import { getFolderNodeAddress, mentionsVariable } from '../run-script.ts';
import { buildStepVariables, type StepMembers } from './members.ts';
import { findCauseLine } from '../../../../shared/text/cause-line.ts';
import { buildPortVariables } from '../port-variables.ts';
import { withFolderGuide } from './guide.ts';

/**
 * One list of steps from a `recipe.yaml` (such as `join`, or those of an action), and the nodes for which it is to be
 * run.
 */
export interface StepListRequest {
  /** The prefix of the ids of the planned steps, unique in the plan, e.g. `join:node-2`. */
  readonly idPrefix: string;
  readonly steps: readonly FileStep[];
  /** The nodes that the steps are about. Each step runs for all of them in parallel. */
  readonly nodes: readonly string[];
  readonly members: StepMembers;
  /** A text appended to the title of each step, e.g. `node-2`. */
  readonly titleSuffix?: string;
  /** The settings of an action, which its steps get as variables. */
  readonly settings?: Readonly<Record<string, Setting>>;
  /** Set if the nodes in `nodes` are down or gone. Steps that would run on them are omitted. */
  readonly isNodeDown?: boolean;
  /**
   * Set for the steps of `prepare` and `bootstrap`. The nodes then remember each step that has succeeded, and do not
   * run it again.
   */
  readonly runOncePhase?: 'prepare' | 'bootstrap';
  /**
   * Set if the steps perform a switchover. A cancellation then waits for their end, since they may have stopped writes.
   */
  readonly isSwitchover?: boolean;
  /**
   * Set if the leader is not known at planning time. The steps then read it from values that an earlier step captures
   * while the plan runs; see {@link leaderCaptureNames}.
   */
  readonly isLeaderCapturedAtRunTime?: boolean;
  /** Set for `bootstrap` and `join`, whose steps are the product's guide. Returns the result that a step is part of. */
  readonly getResult?: (step: FileStep) => string;
}

/**
 * The names under which an earlier step captures the new leader, for {@link StepListRequest.isLeaderCapturedAtRunTime}.
 */
export const leaderCaptureNames = { leader: 'new-leader', leaderAddress: 'new-leader-address' } as const;

/**
 * Converts the steps of a `recipe.yaml` to plan steps that run their scripts in nodes. A step with `save` captures its
 * output under a name, and later steps get that value as a variable. The planner tracks these names, so each plan needs
 * its own instance.
 */
export class FileStepPlanner {
  /** For each saved variable, a function that returns the name under which its value for a given node is captured. */
  #captureNameGetters = new Map<string, (node: string) => string>();

  constructor(
    private readonly file: RecipeFile,
    private readonly lab: Pick<LabContext, 'request' | 'subnets' | 'view' | 'byHand'>,
  ) {}

  /**
   * Returns a copy of this planner. Steps planned with the copy get the variables saved so far, but the variables that
   * they save stay unknown to this planner.
   */
  fork(): FileStepPlanner {
    const branch = new FileStepPlanner(this.file, this.lab);
    branch.#captureNameGetters = new Map(this.#captureNameGetters);
    return branch;
  }

  /**
   * Plans one list of steps. Each step of the recipe becomes one plan step, with one chain of commands for each node in
   * `request.nodes`. A step is *about* that node, but its script runs in the *targets* that its `on` selects. For
   * example, a `join` step with `on: leader` is about the new node, and its target is the leader. A step without any
   * target is omitted.
   * @throws LabError 'input/invalid' if a step needs a member or a leader, and there is none
   */
  plan(request: StepListRequest): readonly StepOf<'commands'>[] {
    return request.steps.flatMap((step, index) => this.#planStep(step, index + 1, request) ?? []);
  }

  /** Plans one step, and makes the variable that it saves known to later steps. Returns null if it has no target. */
  #planStep(step: FileStep, stepNumber: number, request: StepListRequest): StepOf<'commands'> | null {
    const [firstNode = ''] = request.nodes;
    // A `bootstrap` step runs for the first node on behalf of all, unless it has `on: node`. All nodes then get the
    // output that was saved for the first.
    const isShared = request.runOncePhase === 'bootstrap' && step.on !== 'node';
    const nodes = isShared ? [firstNode] : request.nodes;
    const getCaptureName = (node: string) => `${step.save ?? ''}:${isShared ? firstNode : node}`;
    const chains = nodes.map((node) =>
      listTargetNodes(step, node, request).map((target) =>
        this.#buildCommand(step, request, { stepNumber, node, target, captureName: getCaptureName(node) }),
      ),
    );
    if (step.save !== null) this.#captureNameGetters.set(step.save, getCaptureName);
    if (chains.flat().length === 0) return null;
    const title = request.titleSuffix === undefined ? step.title : `${step.title} (${request.titleSuffix})`;
    // A step with `check` only tests a precondition.
    const performsSwitchover = request.isSwitchover === true && !step.check;
    return commandsStep(`${request.idPrefix}:${stepNumber}`, title, chains, {
      timeout: step.timeout * 1000,
      ...(step.check && { isCheck: true }),
      // After an irreversible step has failed, `noEffectCheck` tests that it has changed nothing. A switchover's script
      // must roll back by itself, so that test is the command `true`, which always passes.
      ...(performsSwitchover
        ? { irreversible: { defersCancellation: true, noEffectCheck: nodeCommand(firstNode, 'true') } }
        : {}),
      explainFailure: (output, { node }, timedOut) => explainFailure(step, output, node, timedOut),
    });
  }

  /** Builds the command that runs a step's script in `target`, on behalf of `node`. */
  #buildCommand(
    step: FileStep,
    request: StepListRequest,
    {
      stepNumber,
      node,
      target,
      captureName,
    }: { readonly stepNumber: number; readonly node: string; readonly target: string; readonly captureName: string },
  ): NodeCommand {
    // A target remembers a step by its phase and number, e.g. `prepare-2`. That name does not say for which node the
    // step ran, so a target only remembers the `prepare` steps that are about itself.
    const runsOnce = request.runOncePhase === 'bootstrap' || (request.runOncePhase === 'prepare' && target === node);
    const isGuided = request.getResult !== undefined && step.readOnly !== true && !step.check;
    // A join is not resumed, so its steps are only noted for a user who types them. A reset node has another id.
    const subjectId = this.lab.byHand?.view.nodes
      .find(({ name }) => name === node)
      ?.id.replace(/\W/g, '')
      .slice(0, 12);
    const joinOnceName = isGuided && subjectId !== undefined ? `join-${node}-${subjectId}-${stepNumber}` : null;
    const isSeenOtherwise = this.lab.byHand !== undefined && (!isGuided || (step.done ?? null) !== null);
    const onceName = isSeenOtherwise ? null : runsOnce ? `${request.runOncePhase}-${stepNumber}` : joinOnceName;
    const isTargetPlaceholder = step.on === 'leader' && request.isLeaderCapturedAtRunTime === true;
    const command: NodeCommand = {
      node: target,
      // While the plan runs, `nodeFrom` replaces the placeholder by the captured leader.
      ...(isTargetPlaceholder ? { nodeFrom: leaderCaptureNames.leader } : {}),
      environment: this.#buildEnvironment(step.run, request, node, target),
      words: this.#buildArgv(step, onceName),
      stdin: [step.run],
      isOwnTimeout: (output) => isSafeToRepeat(step, output),
      // The output to save is not known yet, so only its name can show whether it is secret. With `hasUnknownFormat`,
      // the output is also masked later if it looks like a secret.
      ...(step.save === null
        ? {}
        : { capture: { name: captureName, secret: isSecret(step.save, ''), hasUnknownFormat: true } }),
    };
    if (!isGuided) return command;
    const getId = (number: number, on: string) => `${request.idPrefix}:${number}:${on}`;
    const { settings, name: lab } = this.lab.request;
    const inherited = {
      ...Object.fromEntries(this.file.settings.map(({ key, default: value }) => [key, String(settings[key] ?? value)])),
      lab,
      node,
      address: getFolderNodeAddress(node, this.lab.subnets),
    };
    return withFolderGuide(this.file, command, {
      id: getId(stepNumber, target),
      result: request.getResult(step),
      subject: node,
      step,
      list: request.steps.flatMap((one, index) =>
        one.readOnly === true
          ? []
          : [{ step: one, id: getId(index + 1, listTargetNodes(one, node, request)[0] ?? node) }],
      ),
      onceName,
      inherited,
      doneEnvironment: this.#buildEnvironment(step.done ?? '', request, node, target),
    });
  }

  /**
   * Returns the environment of a step. It has only the variables that the script mentions, which keeps the command
   * history short.
   * @param node the node that the step is about
   * @param target the node in which the script runs
   */
  #buildEnvironment(
    script: string,
    request: StepListRequest,
    node: string,
    target: string,
  ): Record<string, CommandArgument> {
    const leaderCaptures = Object.entries(request.isLeaderCapturedAtRunTime === true ? leaderCaptureNames : {});
    const values: readonly (readonly [string, CommandArgument])[] = [
      ...Object.entries(buildStepVariables(request.members, this.lab)),
      ...Object.entries(buildPortVariables(this.file, this.lab.view?.databases)),
      ...leaderCaptures.map(([name, captured]) => [name, { captured }] as const),
      ...Object.entries(request.settings ?? {}).map(([name, value]) => [name, String(value)] as const),
      ...[...this.#captureNameGetters].map(
        ([name, getCaptureName]) => [name, { captured: getCaptureName(node) }] as const,
      ),
    ];
    return {
      // A script that runs in another node gets the `$node` and `$address` of the node that the step is about.
      ...(target === node ? {} : { node, address: getFolderNodeAddress(node, this.lab.subnets) }),
      ...Object.fromEntries(values.filter(([name]) => mentionsVariable(script, name))),
    };
  }

  /**
   * Builds the argv of `run-script`, the program in a node that runs a script from its stdin.
   * - `--retry` repeats a failed script for that many seconds.
   * - `--if` limits retries to failures whose output contains the given text.
   * - `--keep` stores the output of a `--once` step, so that it is still available when the step is skipped.
   * @param onceName the name under which the node remembers that the step has succeeded, or null to run it every time
   */
  #buildArgv({ user, retry, timeout, save }: FileStep, onceName: string | null): readonly string[] {
    // Emulated virtual machines are slow. Their engine gives a step more time, so extend the retries as well.
    const retrySeconds = usesVirtualMachines(this.lab.request) ? timeout * 10 : timeout;
    const retryOnOutputTexts = typeof retry === 'boolean' ? [] : retry;
    return [
      'run-script',
      ...(user === null ? [] : ['--user', user]),
      ...(retry === false ? [] : ['--retry', String(retrySeconds)]),
      ...retryOnOutputTexts.flatMap((text) => ['--if', text]),
      ...(onceName === null ? [] : ['--once', onceName, ...(save === null ? [] : ['--keep'])]),
    ];
  }
}

/**
 * Resolves the `on` of a step to the nodes in which its script runs, when it is run for `node`. `on` is `node`,
 * `others`, `all`, `leader` or `peer`.
 */
function listTargetNodes(
  { on, title }: FileStep,
  node: string,
  { members, isNodeDown, runOncePhase, isLeaderCapturedAtRunTime }: StepListRequest,
): readonly string[] {
  const otherMembers = members.usableNodes.filter((one) => one !== node);
  const ownNodeIfUp = isNodeDown === true ? [] : [node];
  if (on === 'node') return ownNodeIfUp;
  if (on === 'others' || on === 'all') return [...otherMembers, ...(on === 'all' ? ownNodeIfUp : [])].toSorted();
  // In a bootstrap there is no cluster yet, so the node is its own peer.
  const peer = runOncePhase === 'bootstrap' ? node : (otherMembers[0] ?? ownNodeIfUp[0]);
  // If the leader is not known yet, the peer is a placeholder that is replaced while the plan runs.
  const target = on === 'peer' || isLeaderCapturedAtRunTime === true ? peer : members.leader;
  if (typeof target === 'string') return [target];
  const requirement = on === 'peer' ? 'a running member' : 'a leader';
  throw new LabError('input/invalid', `The step "${title}" needs ${requirement}, and there is none.`, {
    field: 'node',
    fix: 'Start the nodes that are down, or wait until one is elected.',
  });
}

/** Whether a step changes nothing, or its recipe lets it be repeated after this output. */
const isSafeToRepeat = ({ check, readOnly, retry }: FileStep, output: string): boolean =>
  check || readOnly === true || (typeof retry === 'boolean' ? retry : retry.some((text) => output.includes(text)));

/** Builds the message for a failed step, with the line of its output that best explains the failure. */
function explainFailure({ title, timeout, check: isCheck }: FileStep, output: string, node: string, timedOut: boolean) {
  const reason = sanitiseScriptText(findCauseLine(output));
  if (isCheck && !timedOut && reason !== '') return { message: `Refused by the check on ${node}: ${reason}` };
  const outcome = timedOut ? `did not end within ${timeout} s` : 'failed';
  return {
    message: `The step "${title}" ${outcome} on ${node}${reason === '' ? ', and printed nothing.' : `: ${reason}`}`,
  };
}
