import { LabError } from '../../../../shared/errors.ts';
import { usesVirtualMachines, type Setting } from '../../../../shared/model/request.ts';
import { commandsStep, on } from '../../recipes/commands.ts';
import type { LabContext } from '../../recipes/lab.ts';
import { isSecret } from '../../../lib/secrets/is-secret.ts';
import type { NodeCommand, StepOf, CommandArgument } from '../../steps/step.ts';
import type { FileStep } from '../format/recipe-file.ts';
import { sanitiseScriptText } from '../sanitise-script-text.ts';
import { getFolderNodeAddress, mentionsVariable } from '../run-script.ts';
import { buildStepVariables, type StepMembers } from './members.ts';
import { findCauseLine } from '../../../../shared/text/cause-line.ts';

/**
 * One list of steps from a `recipe.yaml` (such as `join`, or those of an action), and the nodes for which it is to be
 * run.
 */
export interface StepListRequest {
  /** The prefix of the ids of the planned steps, unique in the plan, e.g. `join:node-2`. */
  readonly id: string;
  readonly steps: readonly FileStep[];
  /** The nodes that the steps are about. Each step runs for all of them in parallel. */
  readonly nodes: readonly string[];
  readonly members: StepMembers;
  /** A text appended to the title of each step, e.g. `node-2`. */
  readonly label?: string;
  /** The settings of an action, which its steps get as variables. */
  readonly settings?: Readonly<Record<string, Setting>>;
  /** Set if the nodes in `nodes` are down or gone. Steps that would run on them are omitted. */
  readonly isNodeDown?: boolean;
  /**
   * For `prepare` and `bootstrap`: the nodes remember each step that has succeeded, and do not run it again. A
   * `bootstrap` step that does not have `on: node` runs only once, on behalf of all founders (the nodes that run
   * `bootstrap`).
   */
  readonly once?: 'prepare' | 'bootstrap';
  /**
   * Set if the steps perform a switchover. A cancellation then waits for their end, since they may have stopped writes.
   */
  readonly isSwitchover?: boolean;
  /**
   * Set if the leader is not known at planning time. The steps then read it from values that an earlier step captures
   * while the plan runs; see {@link leaderCaptureNames}.
   */
  readonly isLeaderLater?: boolean;
}

/** The names under which an earlier wait captures the new leader, for {@link StepListRequest.isLeaderLater}. */
export const leaderCaptureNames = { leader: 'new-leader', leaderAddress: 'new-leader-address' } as const;

/**
 * Converts the steps of a `recipe.yaml` to plan steps that run their scripts in nodes. A step with `save` captures its
 * output under a name, and later steps get that value as a variable. The planner tracks these names, so each plan needs
 * its own instance.
 */
export class FileStepPlanner {
  /** For each saved variable, a function that returns the name of its captured value for a given node. */
  #saved = new Map<string, (node: string) => string>();

  constructor(private readonly lab: Pick<LabContext, 'request' | 'subnets'>) {}

  /**
   * Returns a copy of this planner. Steps planned with the copy get the variables saved so far, but the variables that
   * they save stay unknown to this planner.
   */
  branch(): FileStepPlanner {
    const branch = new FileStepPlanner(this.lab);
    branch.#saved = new Map(this.#saved);
    return branch;
  }

  /**
   * Plans one list of steps. Each step of the recipe becomes one plan step, with one chain of commands for each node in
   * `request.nodes`. A chain runs the script in each target, i.e. each node that the step's `on` selects. A step
   * without any target is omitted.
   * @throws LabError 'input/invalid' if a step needs a member or a leader, and there is none
   */
  plan(request: StepListRequest): readonly StepOf<'commands'>[] {
    return request.steps.flatMap((step, index) => {
      const [firstNode = ''] = request.nodes;
      // A shared step runs once for all founders (the nodes that run `bootstrap`), rather than once for each.
      const isShared = request.once === 'bootstrap' && step.on !== 'node';
      const nodes = isShared ? [firstNode] : request.nodes;
      const getCaptureName = (node: string) => `${step.save ?? ''}:${isShared ? firstNode : node}`;
      const chains = nodes.map((node) =>
        listTargetNodes(step, node, request).map((target): NodeCommand => {
          const isOnce = request.once === 'bootstrap' || (request.once === 'prepare' && target === node);
          const onceName = isOnce ? `${request.once}-${index + 1}` : null;
          // The output to save is not known yet, so `isSecret` gets an empty value and judges only by the name. With
          // `hasUnknownFormat`, the output is also masked later if it looks like a secret.
          return {
            node: target,
            ...(step.on === 'leader' && request.isLeaderLater === true ? { nodeFrom: leaderCaptureNames.leader } : {}),
            environment: this.#buildEnvironment(step, request, node, target),
            words: this.#buildArgv(step, onceName),
            stdin: [step.run],
            ...(step.save === null
              ? {}
              : { capture: { name: getCaptureName(node), secret: isSecret(step.save, ''), hasUnknownFormat: true } }),
          };
        }),
      );
      if (step.save !== null) this.#saved.set(step.save, getCaptureName);
      if (chains.flat().length === 0) return [];
      const title = request.label === undefined ? step.title : `${step.title} (${request.label})`;
      return commandsStep(`${request.id}:${index + 1}`, title, chains, {
        timeout: step.timeout * 1000,
        ...(step.check && { isCheck: true }),
        // A switchover has no undo (`noWayBack`), so a cancellation waits for the step (`mustFinish`). If the step
        // fails, its own script must roll back. `hadNoEffect` is the command that tests whether a failed step has left
        // everything unchanged, and is therefore simply `true`.
        ...(request.isSwitchover === true && !step.check
          ? { noWayBack: { mustFinish: true, hadNoEffect: on(firstNode, 'true') } }
          : {}),
        explainFailure: (output, { node }, timedOut) => explainFailure(step, output, node, timedOut),
      });
    });
  }

  /**
   * Returns the environment of a step. It has only the variables that the script mentions, which keeps the command
   * history short.
   * @param node the node that the step is about
   * @param target the node in which the script runs
   */
  #buildEnvironment(
    { run }: FileStep,
    request: StepListRequest,
    node: string,
    target: string,
  ): Record<string, CommandArgument> {
    const leaderCaptures = Object.entries(request.isLeaderLater === true ? leaderCaptureNames : {});
    const values: readonly (readonly [string, CommandArgument])[] = [
      ...Object.entries(buildStepVariables(request.members, this.lab)),
      ...leaderCaptures.map(([name, captured]) => [name, { captured }] as const),
      ...Object.entries(request.settings ?? {}).map(([name, value]) => [name, String(value)] as const),
      ...[...this.#saved].map(([name, getCaptureName]) => [name, { captured: getCaptureName(node) }] as const),
    ];
    return {
      // A script that runs in another node gets the `$node` and `$address` of the node that the step is about.
      ...(target === node ? {} : { node, address: getFolderNodeAddress(node, this.lab.subnets) }),
      ...Object.fromEntries(values.filter(([name]) => mentionsVariable(run, name))),
    };
  }

  /**
   * Builds the argv of `run-script`, the program in a node that runs a script from its stdin. `--retry` repeats a
   * failed script for that many seconds, and `--if` limits retries to failures whose output contains the given text.
   * `--keep` stores the output of a `--once` step, so that a later run can still save it.
   * @param once the name under which the node remembers that the step has succeeded, or null to run it every time
   */
  #buildArgv({ user, retry, timeout, save }: FileStep, once: string | null): readonly string[] {
    // Emulated virtual machines are slow. Their engine gives a step more time, so extend the retries as well.
    const seconds = usesVirtualMachines(this.lab.request) ? timeout * 10 : timeout;
    return [
      'run-script',
      ...(user === null ? [] : ['--user', user]),
      ...(retry === false ? [] : ['--retry', String(seconds)]),
      ...(typeof retry === 'boolean' ? [] : retry.flatMap((text) => ['--if', text])),
      ...(once === null ? [] : ['--once', once, ...(save === null ? [] : ['--keep'])]),
    ];
  }
}

/**
 * Resolves the `on` of a step to the nodes in which its script runs, when it is run for `node`. `on` is `node`,
 * `others`, `all`, `leader` or `peer`. The peer is the first other usable member, or `node` itself in a bootstrap or if
 * there is no other.
 */
function listTargetNodes(
  { on, title }: FileStep,
  node: string,
  { members, isNodeDown, once, isLeaderLater }: StepListRequest,
): readonly string[] {
  const others = members.usable.filter((one) => one !== node);
  const self = isNodeDown === true ? [] : [node];
  if (on === 'node') return self;
  if (on === 'others' || on === 'all') return [...others, ...(on === 'all' ? self : [])].toSorted();
  const peer = once === 'bootstrap' ? node : (others[0] ?? self[0]);
  // If the leader is not known yet, the peer is a placeholder that the command's `nodeFrom` replaces.
  const target = on === 'peer' || isLeaderLater === true ? peer : members.leader;
  if (typeof target === 'string') return [target];
  const missing = on === 'peer' ? 'a running member' : 'a leader';
  throw new LabError('input/invalid', `The step "${title}" needs ${missing}, and there is none.`, {
    field: 'node',
    fix: 'Start the nodes that are down, or wait until one is elected.',
  });
}

/** Builds the message for a failed step, with the line of its output that best explains the failure. */
function explainFailure({ title, timeout, check }: FileStep, output: string, node: string, timedOut: boolean) {
  const reason = sanitiseScriptText(findCauseLine(output));
  if (check && !timedOut && reason !== '') return { message: `Refused by the check on ${node}: ${reason}` };
  const outcome = timedOut ? `did not end within ${timeout} s` : 'failed';
  return {
    message: `The step "${title}" ${outcome} on ${node}${reason === '' ? ', and printed nothing.' : `: ${reason}`}`,
  };
}
