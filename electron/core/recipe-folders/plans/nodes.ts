import type { LabRequest, Parameter } from '../../../../shared/model/request.ts';
import { commandsStep, on } from '../../recipes/commands.ts';
import type { NodeKind } from '../../recipes/lab-objects.ts';
import type { Lab } from '../../recipes/lab.ts';
import type { NodeCommand, StepOf } from '../../steps/step.ts';
import type { RecipeFile, Script } from '../format/recipe-file.ts';
import { network } from '../run-script.ts';

/** A setting of every recipe folder. */
export const formParameter: Parameter = {
  key: 'form',
  title: 'Form the cluster',
  help: 'Otherwise the nodes are only started and prepared, and you form the cluster yourself.',
  type: 'boolean',
  default: true,
};

export const forms = ({ settings }: LabRequest): boolean => settings[formParameter.key] !== false;

/** The containers of a lab. All scripts and terminals get its settings from their environment. */
export function nodeKind(file: RecipeFile, { request, image }: Lab): NodeKind {
  const settings = file.settings.map(
    ({ key, default: usual }) => [key, String(request.settings[key] ?? usual)] as const,
  );
  return {
    image,
    networks: [network],
    needs: file.needs.map(({ need }) => need),
    // Threads count, too, and up to ten clients of a drill wait at the same time.
    pids: 1024,
    environment: ({ node, address }) => ({
      ...Object.fromEntries(settings),
      lab: request.name,
      node,
      address: address[network.role] ?? '',
    }),
  };
}

/** It can be repeated: a service that is enabled stays so. */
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

/** The file in a node whose steps have all run. `finish` never erases such a node. */
export const markFile = '/var/lib/quorate/member';

export const mark = (node: string): NodeCommand => on(node, 'touch', markFile);
export const unmark = (node: string): NodeCommand => on(node, 'rm', '-f', markFile);
