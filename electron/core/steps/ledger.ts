import { assertNever } from '../../../shared/errors.ts';
import { fillNodeCommandTemplates } from '../../../shared/node-lines.ts';
import { labelKeys } from '../../engines/labels.ts';
import type { EngineCommandLines } from '../../engines/traits.ts';
import { formatCommandLine } from './command-line.ts';
import type { Step } from './step.ts';

/** One entry of the ledger: a command that a step will run, as it is shown to the user. */
export interface LedgerCommand {
  /** Where the command runs: `engine`, or the short name of a node. */
  readonly on: string;
  /** The command as a user would type it there, with `$NAME` for values captured from earlier commands. */
  readonly line: string;
}

/**
 * Returns the step as it is shown in progress, errors and the history: the label that holds a whole recipe file is
 * replaced with a placeholder. Exported scripts use the unabridged step.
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

/** Lists the commands that a step will run, in plan order. */
export function listLedgerCommands(step: Step, lines: EngineCommandLines, lab: string): readonly LedgerCommand[] {
  const onEngine = (commandLines: readonly string[]) => commandLines.map((line) => ({ on: 'engine', line }));
  switch (step.kind) {
    case 'image':
      return onEngine([lines.findImage(step.tag, step.vm)]);
    case 'networks':
      return onEngine(step.networks.map((network) => lines.createNetwork(network)));
    case 'nodes':
      return onEngine([
        ...(step.replacedNodes ?? []).map((node) => lines.removeNode(`${lab}-${node}`, false)),
        ...step.nodes.map((node) => lines.createNode(node).join(' && ')),
        ...step.nodes.flatMap(({ name }) => fillNodeCommandTemplates(lines.actions, 'start', name)),
      ]);
    case 'commands':
      return step.chains.flat().map((command) => ({ on: command.node, line: formatCommandLine(command) }));
    case 'copy':
      return step.to.flatMap((to) =>
        onEngine(step.paths.map((path) => lines.copyFile(`${lab}-${step.from}`, `${lab}-${to}`, path))),
      );
    case 'wait':
    case 'procedure':
      return [];
    case 'work':
      return step.lines;
    case 'node':
      return onEngine(fillNodeCommandTemplates(lines.actions, step.action, `${lab}-${step.node}`, step.addresses));
    case 'power-cut':
      return onEngine(step.nodes.flatMap((node) => fillNodeCommandTemplates(lines.actions, 'kill', `${lab}-${node}`)));
    case 'remove-nodes':
      return onEngine(step.nodes.map((node) => lines.removeNode(`${lab}-${node}`, step.keepVolumes === true)));
    case 'remove-networks':
      return onEngine(step.networks.map((network) => lines.removeNetwork(network)));
    case 'remove-volumes':
      return onEngine(step.volumes.map((volume) => lines.removeVolume(volume)));
    default:
      return assertNever(step);
  }
}
