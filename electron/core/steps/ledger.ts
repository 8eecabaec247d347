import { assertNever } from '../../../shared/errors.ts';
import { nodeLines } from '../../../shared/node-lines.ts';
import { label } from '../../engines/labels.ts';
import type { EngineLines } from '../../engines/traits.ts';
import { commandLine } from './command-line.ts';
import type { Step } from './step.ts';

/** A planned command. */
export interface LedgerCommand {
  /** `engine`, or the short name of the node it runs on. */
  readonly on: string;
  /** As a user would type it there, with `$NAME` for captured words. */
  readonly line: string;
}

/**
 * The step for progress, errors and the history: with a placeholder for the label that has a whole file. Scripts have
 * the file.
 */
export function abridged(step: Step): Step {
  if (step.kind !== 'networks') return step;
  const networks = step.networks.map((network) =>
    label.recipeFile in network.labels
      ? { ...network, labels: { ...network.labels, [label.recipeFile]: '<recipe.yaml as JSON>' } }
      : network,
  );
  return { ...step, networks };
}

/** The commands that a step will run, in the order of its plan. */
export function ledger(step: Step, lines: EngineLines, lab: string): readonly LedgerCommand[] {
  const engine = (typed: readonly string[]) => typed.map((line) => ({ on: 'engine', line }));
  switch (step.kind) {
    case 'image':
      return engine([lines.findImage(step.tag, step.vm)]);
    case 'networks':
      return engine(step.networks.map((network) => lines.createNetwork(network)));
    case 'nodes':
      return engine([
        ...(step.replaces ?? []).map((node) => lines.removeNode(`${lab}-${node}`, false)),
        ...step.nodes.map((node) => lines.createNode(node).join(' && ')),
        ...step.nodes.flatMap(({ name }) => nodeLines(lines.actions, 'start', name)),
      ]);
    case 'commands':
      return step.chains.flat().map((command) => ({ on: command.node, line: commandLine(command) }));
    case 'copy':
      return step.to.flatMap((to) =>
        engine(step.paths.map((path) => lines.copyFile(`${lab}-${step.from}`, `${lab}-${to}`, path))),
      );
    case 'wait':
    case 'procedure':
      return [];
    case 'work':
      return step.lines;
    case 'node':
      return engine(nodeLines(lines.actions, step.action, `${lab}-${step.node}`, step.addresses));
    case 'power-cut':
      return engine(step.nodes.flatMap((node) => nodeLines(lines.actions, 'kill', `${lab}-${node}`)));
    case 'remove-nodes':
      return engine(step.nodes.map((node) => lines.removeNode(`${lab}-${node}`, step.keepVolumes === true)));
    case 'remove-networks':
      return engine(step.networks.map((network) => lines.removeNetwork(network)));
    case 'remove-volumes':
      return engine(step.volumes.map((volume) => lines.removeVolume(volume)));
    default:
      return assertNever(step);
  }
}
