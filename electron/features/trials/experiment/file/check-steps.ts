import { LabError } from '../../../../../shared/errors.ts';
import { planPartition } from '../../../../../shared/links/partition.ts';
import { withClientsAsNodes, type NamedClient } from '../../../../../shared/model/client-node.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { LabRequest } from '../../../../../shared/model/request.ts';
import { generalRoleNames, listRoleNames, findRole } from '../../../../../shared/model/role-words.ts';
import { createValidationError, type ValidationError } from '../../../../lib/files/validation-errors.ts';
import { ErrorCollector } from '../../../../lib/error-collector.ts';
import { didYouMean } from '../../../../lib/did-you-mean.ts';
import { forceParameter, hasForceParameter } from '../../../../core/recipes/losses.ts';
import type { Recipe } from '../../../../core/recipes/recipe.ts';
import { validateRequestedAction, type RecipeRules } from '../../../../core/requests/read-actions.ts';
import { truncateUserInput } from '../../../../core/requests/read-settings.ts';
import { toStepPartition, type ScheduleStep } from './schedule.ts';
import { listUsableNodes } from '../../trial-lab.ts';
import { requireFaultableDisk } from '../../../../core/runs/disks/break-disks.ts';
import { expandZones, findNamedZone } from '../../../../../shared/verdict/targets.ts';
import { listZones } from '../../../../../shared/model/zones.ts';

/** The lab against which the steps of an experiment are validated. */
export interface StepValidationContext {
  readonly recipe: Recipe;
  readonly request: LabRequest;
  readonly view: Pick<LabView, 'name' | 'nodes' | 'networks'> & { readonly clients?: readonly NamedClient[] };
  /** For each optional feature, a sentence on why the engine does not support it, or null if it does. */
  readonly unsupportedReasons: Readonly<Record<'pause', string | null>>;
  /** Whether the user accepts that data may be erased. */
  readonly force: boolean;
}

/** Reports a validation error at one key of the step in the file. The key `step` means the step as a whole. */
type ReportError = (key: string, message: string, fix?: string) => void;
type ActionStep = Extract<ScheduleStep, { kind: 'action' }>;

/**
 * Returns the validation errors of an experiment's steps that hold for every lab: misspelt roles, and actions that no
 * recipe has.
 *
 * A step names its nodes by *selectors*. A selector is a node, a zone, a role such as `leader`, or an alias that an
 * earlier step defined with `as`.
 */
export function checkStepsWithoutLab(
  steps: readonly ScheduleStep[],
  recipes: Iterable<RecipeRules>,
): readonly ValidationError[] {
  const recipeInfos = [...recipes].map(({ info }) => info);
  const actionIds = [...new Set(recipeInfos.flatMap(({ actions }) => actions.map(({ id }) => id)))];
  const isRole = (selector: string) => recipeInfos.some(({ databases }) => findRole(selector, databases) !== undefined);
  return collectStepErrors(steps, (step, aliases, reportError) => {
    // Recipes choose the names of their auxiliary nodes, so an unknown name is only reported if it resembles a known
    // one.
    const knownNames = [...Object.keys(generalRoleNames), ...aliases];
    for (const selector of step.nodes.filter((one) => !knownNames.includes(one) && !isRole(one))) {
      const suggestion = didYouMean(selector, knownNames);
      if (suggestion !== null)
        reportError('nodes', `There is no node "${truncateUserInput(selector)}".`, `Did you mean "${suggestion}"?`);
    }
    if (step.kind !== 'action' || actionIds.includes(step.action)) return;
    const suggestion = didYouMean(step.action, actionIds);
    const fix =
      suggestion === null ? 'The reference of the recipes lists their actions.' : `Did you mean "${suggestion}"?`;
    reportError('do', `No recipe has an action "${truncateUserInput(step.action)}".`, fix);
  });
}

/**
 * Returns the validation errors of an experiment's steps in a given lab, such as unknown nodes and networks, or
 * unsupported faults.
 */
export function checkStepsAgainstLab(
  steps: readonly ScheduleStep[],
  context: StepValidationContext,
): readonly ValidationError[] {
  const { view, unsupportedReasons } = context;
  const nodeNames = view.nodes.map(({ name }) => name);
  const usableNodes = listUsableNodes(view);
  const clientNames = (view.clients ?? []).map(({ name }) => name);
  const { databases } = context.recipe.info;
  const zones = listZones(view.nodes).map(({ name }) => name);
  const networkRoles = view.networks.map(({ role }) => role);
  return collectStepErrors(steps, (step, aliases, reportError) => {
    const selectors = step.nodes.flatMap((selector) =>
      aliases.includes(selector) ? selector : expandZones({ ...view, databases }, [selector]),
    );
    if (step.kind === 'action' && selectors[0] !== step.nodes[0])
      reportError('nodes', `${step.nodes[0]} is a zone, but an action needs one node.`, `Use ${selectors.join(', ')}.`);
    const nameableClients = step.kind === 'link' || step.kind === 'partition' ? clientNames : [];
    const invalidSelectors = selectors.filter(
      (selector) =>
        findRole(selector, databases) === undefined &&
        ![...usableNodes, ...nameableClients, ...aliases].includes(selector),
    );
    for (const selector of invalidSelectors) {
      const choicesFix = `Use ${[...listRoleNames(databases), ...aliases, ...zones, ...usableNodes, ...nameableClients].join(', ')}.`;
      if (clientNames.includes(selector))
        reportError('nodes', `${selector} is a client node, which only a partition or a link can name.`);
      else if (nodeNames.includes(selector))
        reportError('nodes', `${selector} is not running, or is disconnected.`, 'Bring it back first.');
      else reportError('nodes', `${view.name} has no node "${truncateUserInput(selector)}".`, choicesFix);
    }
    // `follower` may appear several times, because each mention resolves to another node.
    const isFollower = (selector: string) =>
      findRole(selector, databases) === 'follower' && !aliases.includes(selector);
    const duplicate = step.nodes.find(
      (selector, index) => !isFollower(selector) && step.nodes.indexOf(selector) !== index,
    );
    if (duplicate !== undefined) reportError('nodes', `${duplicate} is named twice.`);
    if (step.as !== undefined && [...nodeNames, ...clientNames].includes(step.as))
      reportError('as', `"${step.as}" is the name of a node.`);
    if (step.kind === 'node' && step.action === 'pause' && unsupportedReasons.pause !== null)
      reportError('step', unsupportedReasons.pause);
    if (step.kind === 'action') checkAction(step, context, reportError);
    if (step.kind === 'disk') checkDisk(step, context, reportError);
    if (step.kind !== 'link' && step.kind !== 'partition') return;
    const { network } = step.kind === 'link' ? step.fault : step;
    if (network !== undefined && !networkRoles.includes(network))
      reportError(
        'network',
        `${view.name} has no network "${truncateUserInput(network)}".`,
        `It has ${networkRoles.join(', ')}.`,
      );
    const areSelectorsValid = invalidSelectors.length === 0 && duplicate === undefined;
    if (step.kind === 'partition' && areSelectorsValid) checkPartitionShape(step, context, reportError);
  });
}

/**
 * Runs `check` on each step, and collects the errors that it reports, with their positions in the file.
 * @param check receives the aliases that earlier steps defined with `as`
 */
function collectStepErrors(
  steps: readonly ScheduleStep[],
  check: (step: ScheduleStep, aliases: readonly string[], reportError: ReportError) => void,
): readonly ValidationError[] {
  const positionOfGeneratedStep = { line: 1, column: 1 };
  const errors: ValidationError[] = [];
  for (const [index, step] of steps.entries()) {
    const aliases = steps.slice(0, index).flatMap(({ as }) => as ?? []);
    check(step, aliases, (key, message, fix) => {
      const position = step.positionsByKey?.[key] ?? step.positionsByKey?.['step'] ?? positionOfGeneratedStep;
      errors.push(createValidationError(position, '', message, fix));
    });
  }
  return errors;
}

/**
 * Checks that the lab has enough members for a partition's shape, such as `ring`, by planning the partition. The result
 * does not depend on which node has which role, so roles are replaced by arbitrary unused nodes.
 */
function checkPartitionShape(
  step: Extract<ScheduleStep, { kind: 'partition' }>,
  { view }: StepValidationContext,
  reportError: ReportError,
): void {
  const nodeNames = view.nodes.map(({ name }) => name);
  const lab = { ...view, databases: [] };
  const unusedNodes = nodeNames.filter((name) => !expandZones(lab, step.nodes).includes(name));
  const nodes = step.nodes.map((selector) =>
    withClientsAsNodes(view).nodes.some(({ name }) => name === selector) || findNamedZone(lab, selector) !== undefined
      ? selector
      : (unusedNodes.shift() ?? selector),
  );
  try {
    planPartition(lab, toStepPartition({ ...step, nodes }));
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    reportError('step', error.message);
  }
}

/** Checks that the lab supports a disk fault, and that a wiped node could be replaced afterwards. */
function checkDisk(
  { fault }: Extract<ScheduleStep, { kind: 'disk' }>,
  { recipe, request }: StepValidationContext,
  reportError: ReportError,
): void {
  const errors = new ErrorCollector();
  errors.attempt(() => requireFaultableDisk(recipe, request, fault), /* fallback */ undefined);
  for (const { message, fix } of errors.all) reportError('step', message, fix);
  if (fault.is === 'wipe' && !recipe.info.canResize)
    reportError('step', `${recipe.info.title} cannot replace a node, so the lab could not be restored.`);
}

/**
 * Checks a `do` step: that the recipe has the action, that the node and the settings (`with`) are valid, and that the
 * action cannot erase data without the user's consent.
 */
function checkAction(
  step: ActionStep,
  { recipe, request, force }: StepValidationContext,
  reportError: ReportError,
): void {
  const errors = new ErrorCollector();
  const actionInput = { action: step.action, node: step.nodes[0], settings: step.settings };
  // The step's selectors were checked already, so they all count as valid here.
  const validSelectors = [...step.nodes, 'leader', 'follower'];
  errors.attempt(() => {
    const stepKeyByInputField = { action: 'do', node: 'nodes', settings: 'with' };
    const { info, settings } = validateRequestedAction(recipe.info, validSelectors, actionInput, stepKeyByInputField);
    const forceHint = 'Start the experiment with `--force` if you accept that.';
    // An experiment file can come from anybody, so it cannot give consent on the user's behalf.
    if (!force && settings[forceParameter.key] === true)
      reportError(
        `with.${forceParameter.key}`,
        'With "force", this action can erase your own data.',
        `Remove it: the rows of the clients need none. Or: ${forceHint}`,
      );
    // The guard checks these actions when they run, so they need no consent in advance.
    const isGuarded =
      hasForceParameter(info) || recipe.canary?.manualFailover?.replicaOverwritingActionIds.includes(info.id) === true;
    if (!force && info.loses !== undefined && !isGuarded)
      reportError('do', `"${info.id}" loses something: ${info.loses}`, forceHint);
    recipe.actions.find((one) => one.info.id === info.id)?.check?.({ request, settings });
  }, /* fallback */ undefined);
  // The recipe reports a setting as `settings.x`, which the file calls `with.x`.
  for (const { field = 'do', message, fix } of errors.all)
    reportError(field.replace(/^settings\./, 'with.'), message, fix);
}
