import type { LabRequest, Parameter } from '../../../../shared/model/request.ts';
import { commandsStep, on } from '../../recipes/commands.ts';
import type { NodeKind } from '../../recipes/lab-objects.ts';
import type { Lab } from '../../recipes/lab.ts';
import type { NodeCommand, StepOf } from '../../steps/step.ts';
import type { RecipeFile, Script } from '../format/recipe-file.ts';
import { network } from '../run-script.ts';

/** The setting `form`, which Quorate adds to every recipe folder. */
export const formParameter: Parameter = {
  key: 'form',
  title: 'Form the cluster',
  help: 'Otherwise the nodes are only started and prepared, and you form the cluster yourself.',
  type: 'boolean',
  default: true,
};

/** Whether a deploy request asks for the nodes to be formed into a cluster. */
export const forms = ({ settings }: LabRequest): boolean => settings[formParameter.key] !== false;

/**
 * Describes the containers of a lab from a recipe folder. All scripts and terminals get the lab's settings from the
 * container's environment.
 */
export function nodeKind(file: RecipeFile, { request, image }: Lab): NodeKind {
  const settings = file.settings.map(
    ({ key, default: defaultValue }) => [key, String(request.settings[key] ?? defaultValue)] as const,
  );
  return {
    image,
    networks: [network],
    needs: file.needs.map(({ need }) => need),
    // The process limit must be generous: threads count too, and up to ten clients of a drill wait at the same time.
    pids: 1024,
    environment: ({ node, address }) => ({
      ...Object.fromEntries(settings),
      lab: request.name,
      node,
      address: address[network.role] ?? '',
    }),
  };
}

/**
 * The step that installs the recipe's services and status scripts in nodes. It is idempotent: a service that is enabled
 * stays enabled.
 */
export function installStep({ services, databases }: RecipeFile, nodes: readonly string[]): StepOf<'commands'> {
  const chains = nodes.map((node) => {
    const add = (program: string, name: string, user: string | null, script: Script): NodeCommand => ({
      ...on(node, program, name, ...(user === null ? [] : [user])),
      stdin: [script],
    });
    return [
      ...services.map(({ name, user, run }) => add('add-service', name, user, run)),
      ...databases.map(({ id, user, status }) => add('add-status', id, user, status)),
    ];
  });
  return commandsStep('install', 'Install the services and status scripts', chains, { asNodesStart: true });
}

/** The marker file of a node that has run all its setup steps. `quorate finish` never erases such a node. */
export const markFile = '/var/lib/quorate/member';

/** The command that creates a node's marker file. */
export const mark = (node: string): NodeCommand => on(node, 'touch', markFile);
/** The command that removes a node's marker file. */
export const unmark = (node: string): NodeCommand => on(node, 'rm', '-f', markFile);
