import { LabError } from '../../../../shared/errors.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import { cannotStageExitCode, type FaultStep } from '../../../core/recipes/troubles/trouble.ts';
import { requireSuccess } from './services.ts';
import type { RoleAssignment } from './role-assignment.ts';
import type { SimulatedUser } from './simulated-user.ts';
import { containsPattern } from '../../../../shared/text/matches.ts';
import { catchFailureMessage } from '../condition-waiter.ts';

/** The timeout for the script of a fault step. It is long, because some scripts wait for a failover manager. */
const scriptTimeoutMs = 180_000;

/**
 * Executes the fault steps with which a trouble is staged or repaired: scripts, node actions, recipe actions, remedies
 * and link faults. The steps name their nodes by role. Output that a script step saves becomes a variable of the later
 * scripts.
 */
export class FaultStepRunner {
  readonly #savedOutputs: Record<string, string> = {};

  constructor(
    private readonly user: SimulatedUser,
    private readonly roles: RoleAssignment,
    private readonly reportProgress: (text: string) => void,
  ) {}

  /**
   * Executes fault steps in order. A step can expect to be refused, and must then fail with the given message.
   * @returns false if a script reports that it cannot stage its trouble in this lab
   * @throws LabError of the first step that fails
   */
  async run(faultSteps: readonly FaultStep[]): Promise<boolean> {
    for (const step of faultSteps) {
      const nodes = this.roles.requireNodes(step.on);
      if ('run' in step) {
        if (!(await this.#runScriptStep(step, nodes))) return false;
      } else {
        const { refused: expectedRefusal } = step;
        if (expectedRefusal === undefined) await this.#runBuiltInStep(step, nodes);
        else requireText('The refusal', await catchFailureMessage(this.#runBuiltInStep(step, nodes)), expectedRefusal);
      }
    }
    return true;
  }

  /**
   * Runs a step that is not a script. Its key says what it does: `act`, `do`, `remedy`, `partition`, `linkTo`, or else
   * `leave`.
   */
  async #runBuiltInStep(step: Exclude<FaultStep, { run: string }>, nodes: readonly string[]): Promise<void> {
    const { user, roles, reportProgress } = this;
    const { lab } = user;
    if ('act' in step) {
      reportProgress(`${step.act} ${formatList(nodes)}`);
      await lab.actOnNodes(step.act, nodes);
    } else if ('do' in step) {
      reportProgress(`do ${step.do}`);
      const isNodeAction = user.recipe.actions.some(({ id, on }) => id === step.do && on === 'node');
      const settings = roles.substituteVariables(step.with ?? {});
      // An action on the whole lab runs once, without a node.
      for (const node of isNodeAction ? nodes : [undefined])
        await user.applyRemedy({ do: 'action', action: step.do, settings, ...(node === undefined ? {} : { node }) });
      const { reports: expectedReport } = step;
      if (expectedReport !== undefined)
        requireText(`The report of ${step.do}`, lab.lastRunNotes.join(' '), expectedReport);
    } else if ('remedy' in step) {
      reportProgress(step.remedy);
      if (step.remedy !== 'remove-member') await user.applyRemedy({ do: step.remedy });
      else
        for (const node of nodes) await user.applyRemedy({ do: step.remedy, node, ...(step.force && { force: true }) });
    } else if ('partition' in step) {
      reportProgress(`cutting the links to a ${step.partition}`);
      await lab.injectLinkFaults({ partition: { shape: step.partition } });
    } else if ('linkTo' in step) {
      reportProgress(`making the links of ${formatList(nodes)} bad`);
      // The fault applies from the step's nodes to their peers, and unless `oneWay` is set, also in reverse.
      const peers = roles.requireNodes(step.linkTo);
      const isFaultyDirection = (from: string, to: string) => from !== to && nodes.includes(from) && peers.includes(to);
      const endpoints = [...new Set([...nodes, ...peers])];
      const links = endpoints.flatMap((from) =>
        endpoints
          .filter((to) => isFaultyDirection(from, to) || (step.oneWay !== true && isFaultyDirection(to, from)))
          .map((to) => ({ ...step.fault, from, to })),
      );
      await lab.injectLinkFaults({ links });
    } else {
      reportProgress(`leave for ${formatList(nodes)}`);
      for (const node of nodes) await lab.runLeaveSteps(node);
    }
  }

  /**
   * Runs a script on all nodes at once, and saves its output if the step names a variable for it.
   * @returns false if the script's exit code says that the trouble cannot be staged in this lab
   */
  async #runScriptStep(
    { run: text, user: unixUser = null, save: outputVariable }: Extract<FaultStep, { run: string }>,
    nodes: readonly string[],
  ) {
    const { lab } = this.user;
    this.reportProgress(`run on ${formatList(nodes)}`);
    const script = {
      text,
      user: unixUser,
      variableScope: 'step',
      extraVariables: { ...this.roles.scriptVariables, ...this.#savedOutputs },
    } as const;
    let canStage = true;
    const runOn = async (node: string) => {
      const result = await lab.runScript(node, script, scriptTimeoutMs);
      if (result.exitCode === cannotStageExitCode) canStage = false;
      else if (outputVariable === undefined) requireSuccess(result, node, 'The script of the trouble');
      else this.#savedOutputs[outputVariable] = requireSuccess(result, node, 'The script of the trouble').trim();
    };
    if (outputVariable !== undefined && nodes.length > 1)
      throw new LabError('input/invalid', `"${outputVariable}" cannot be the output of several nodes.`);
    await lab.applyChange(() => waitForAll(nodes.map(runOn)));
    return canStage;
  }
}

/** Throws unless `text` contains the pattern. @param textLabel names the text in the error */
function requireText(textLabel: string, text: string | null, pattern: string): void {
  if (!containsPattern(text ?? '', pattern))
    throw new LabError(
      'command/failed',
      `${textLabel} should have "${pattern}", but is ${text === null ? 'missing' : `"${text}"`}.`,
    );
}
