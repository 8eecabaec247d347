import { commandsStep, nodeCommand } from '../../recipes/commands.ts';
import type { NodeKind } from '../../recipes/lab-objects.ts';
import type { LabContext } from '../../recipes/lab.ts';
import type { NodeCommand, StepOf } from '../../steps/step.ts';
import type { RecipeFile, BashScript } from '../format/recipe-file.ts';
import { readListenersProgram } from '../listeners-program.ts';
import { folderLabNetwork } from '../run-script.ts';
import { memberMarkerFile } from '../../recipes/by-hand.ts';

/**
 * Returns the environment variables from which the image `node` builds the greeting and the completion of its shells.
 * Unlike a file, they cost a deploy no step, and an older image ignores them.
 */
export function buildShellVariables({ title, logs, programs, console }: RecipeFile): Readonly<Record<string, string>> {
  const variables = {
    QUORATE_TITLE: title,
    QUORATE_LOGS: logs.map(({ path }) => path).join(':'),
    QUORATE_PROGRAMS: programs.join(' '),
    QUORATE_TRY: console[0] ?? '',
  };
  return Object.fromEntries(Object.entries(variables).filter(([, value]) => value !== ''));
}

/**
 * Describes the containers of a lab from a recipe folder. All scripts and terminals get the lab's settings from the
 * container's environment.
 */
export function buildFolderNodeKind(recipe: RecipeFile, { request, image }: LabContext): NodeKind {
  const settingEntries = recipe.settings.map(
    ({ key, default: defaultValue }) => [key, String(request.settings[key] ?? defaultValue)] as const,
  );
  return {
    image,
    networks: [folderLabNetwork],
    needs: recipe.needs.map(({ need }) => need),
    // The limit on processes must be generous: threads count too, and up to ten clients of a drill can be running at
    // once.
    maxProcesses: 1024,
    getEnvironment: ({ node, addressByRole }) => ({
      ...Object.fromEntries(settingEntries),
      ...buildShellVariables(recipe),
      lab: request.name,
      node,
      address: addressByRole[folderLabNetwork.role] ?? '',
    }),
  };
}

/**
 * The step that installs the recipe's services and status scripts in nodes, and `node-listeners` for those scripts. It
 * is idempotent: a service that is enabled stays enabled.
 */
export function installScriptsStep({ services, databases }: RecipeFile, nodes: readonly string[]): StepOf<'commands'> {
  const chains = nodes.map((node) => {
    const buildInstallCommand = (
      program: string,
      name: string,
      user: string | null,
      script: BashScript,
    ): NodeCommand => ({
      ...nodeCommand(node, program, name, ...(user === null ? [] : [user])),
      stdin: [script],
    });
    return [
      {
        ...nodeCommand(node, 'sh', '-c', 'cat >"$0" && chmod 0755 "$0"', '/usr/local/bin/node-listeners'),
        stdin: [readListenersProgram()],
      },
      ...services.map(({ name, user, run: serviceScript }) =>
        buildInstallCommand('add-service', name, user, serviceScript),
      ),
      ...databases.map(({ id, user, status: statusScript }) =>
        buildInstallCommand('add-status', id, user, statusScript),
      ),
    ];
  });
  return commandsStep('install', 'Install the services and status scripts', chains, { runsAsEachNodeStarts: true });
}

/** The command that creates a node's marker file. */
export const markMemberCommand = (node: string): NodeCommand => nodeCommand(node, 'touch', memberMarkerFile);
/** The command that removes a node's marker file. */
export const unmarkMemberCommand = (node: string): NodeCommand => nodeCommand(node, 'rm', '-f', memberMarkerFile);
