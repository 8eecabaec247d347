import { assertNever } from '../../../shared/errors.ts';
import { toPowerChange, type PowerChange } from '../../../shared/model/history.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import type { NodeAddress } from '../../../shared/model/node.ts';
import { fillNodeCommandTemplates } from '../../../shared/node-command-templates.ts';
import { labelKeys } from '../../engines/labels.ts';
import type { EngineCommandLines } from '../../engines/traits.ts';
import { formatCommandLine } from './command-line.ts';
import type { Step, NodeCommand } from './step.ts';

/** One entry of the ledger: a command that a step will run, as it is shown to the user. */
export interface LedgerCommand {
  /** Where the command runs: `engine`, or the short name of a node. */
  readonly on: string;
  /** The command as a user would type it there, with `$NAME` for values captured from earlier commands. */
  readonly line: string;
  /** Set if the command starts, stops or kills a node. */
  readonly powerChange?: PowerChange | undefined;
  /** Set for a command in a node. */
  readonly planned?: NodeCommand | undefined;
}

/**
 * Returns the step as it is shown in progress output, errors and the command history. The networks of a recipe folder's
 * lab have a label with the whole recipe file, which is replaced with a placeholder here.
 */
export function abridgeStep(step: Step): Step {
  if (step.kind !== 'networks') return step;
  const networks = step.networks.map((network) =>
    labelKeys.recipeFile in network.labels
      ? { ...network, labels: { ...network.labels, [labelKeys.recipeFile]: '<recipe.yaml as JSON>' } }
      : network,
  );
  return { ...step, networks };
}

/** Lists the commands that a step will run, in plan order. Steps that wait or run Quorate's own code have none. */
export function listLedgerCommands(
  step: Step,
  engineCommands: EngineCommandLines,
  labName: string,
): readonly LedgerCommand[] {
  const getFullName = (node: string) => `${labName}-${node}`;
  const keepsReplacedVolumes = false;
  const onEngine = (commandLines: readonly string[]) => commandLines.map((line) => ({ on: 'engine', line }));
  const actOnNode = (action: NodeAction, name: string, addresses?: readonly NodeAddress[]) =>
    onEngine(fillNodeCommandTemplates(engineCommands.nodeActionTemplates, action, name, addresses)).map((command) => ({
      ...command,
      powerChange: toPowerChange(action, name),
    }));
  switch (step.kind) {
    case 'image':
      return onEngine([engineCommands.findImage(step.tag, step.vm)]);
    case 'networks':
      return onEngine(step.networks.map((network) => engineCommands.createNetwork(network)));
    case 'nodes':
      return [
        ...onEngine([
          ...(step.replacedNodes ?? []).map((node) =>
            engineCommands.removeNode(getFullName(node), keepsReplacedVolumes),
          ),
          ...step.nodes.map((node) => engineCommands.createNode(node).join(' && ')),
        ]),
        ...step.nodes.flatMap(({ name }) => actOnNode('start', name)),
      ];
    case 'commands':
      return step.chains
        .flat()
        .map((command) => ({ on: command.node, line: formatCommandLine(command), planned: command }));
    case 'copy':
      return step.to.flatMap((targetNode) =>
        onEngine(
          step.paths.map((path) => engineCommands.copyFile(getFullName(step.from), getFullName(targetNode), path)),
        ),
      );
    case 'wait':
    case 'procedure':
      return [];
    case 'work':
      return step.commandLines;
    case 'node':
      return actOnNode(step.action, getFullName(step.node), step.addresses);
    case 'power-cut':
      return step.nodes.flatMap((node) => actOnNode('kill', getFullName(node)));
    case 'remove-nodes':
      return onEngine(
        step.nodes.map((node) => engineCommands.removeNode(getFullName(node), step.keepVolumes === true)),
      );
    case 'remove-networks':
      return onEngine(step.networks.map((network) => engineCommands.removeNetwork(network)));
    case 'remove-volumes':
      return onEngine(step.volumes.map((volume) => engineCommands.removeVolume(volume)));
    default:
      return assertNever(step);
  }
}
