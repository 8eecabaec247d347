import { formatList } from '../../../../shared/text/sentences.ts';
import { listWipeLosses } from '../../../../shared/verdict/wipe-forecast.ts';
import { commandsStep, nodeCommand } from '../../recipes/commands.ts';
import type { DiskSpec } from '../../recipes/disk.ts';
import { requireConsentForLosses } from '../../recipes/guard/accept.ts';
import { buildGuardSteps } from '../../recipes/guard/guard.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import type { Step } from '../../steps/step.ts';
import type { LabWithRecipe } from '../read-lab.ts';

/**
 * Builds the steps that erase the data of running nodes, then kill the nodes and start them again with empty data
 * folders. Data loss is checked twice: at once from the lab's view, and in the first step by comparing the replicas.
 * @throws LabError 'input/invalid' if the wipe would lose writes and `force` is not set
 */
export function buildWipeSteps(
  lab: LabWithRecipe,
  disk: DiskSpec,
  nodes: readonly string[],
  force: boolean,
): readonly Step[] {
  const { request, recipe } = lab;
  const { databases } = requireView(lab);
  const consent = { force, howToForce: `\`quorate disk ${request.name} ${nodes.join(' ')} --wipe --force\`` };
  requireConsentForLosses(
    databases.flatMap((database) => listWipeLosses(database, nodes)),
    consent,
    /* advice */ null,
  );
  const changes = databases.flatMap((database) => nodes.map((node) => ({ kind: 'erase', database, node }) as const));
  const buildEraseCommands = (node: string) =>
    disk.parts.flatMap(({ folders, user }) => {
      const asUser = user === null ? [] : ['setpriv', `--reuid=${user}`, `--regid=${user}`, '--init-groups'];
      // The script empties the folder that it gets as `$0`, if that folder exists. A running server keeps creating
      // files, so the script tries three times. After that, it fails only if regular files remain.
      const script =
        'cd "$0" 2>/dev/null || exit 0; for _ in 1 2 3; do find . -xdev -mindepth 1 -delete && exit; done; ! find . -xdev -type f | grep .';
      return folders.map((folder) => nodeCommand(node, ...asUser, 'sh', '-c', script, folder));
    });
  const buildNodeSteps = (action: 'kill' | 'start', title: string) =>
    nodes.map((node): Step => ({
      kind: 'node',
      id: `${action}:${node}`,
      title: `${title} ${node}`,
      timeout: 120_000,
      node,
      action,
      addresses: [],
    }));
  return [
    ...buildGuardSteps('compare', { changes, comparer: recipe.createComparer?.(lab), consent }),
    ...nodes.flatMap((node) => disk.planWipeGuard?.({ ...lab, node, force }, consent) ?? []),
    commandsStep('wipe', `Erase the data of ${formatList(nodes)}`, nodes.map(buildEraseCommands), {
      irreversible: { defersCancellation: true },
    }),
    ...buildNodeSteps('kill', 'Kill'),
    ...buildNodeSteps('start', 'Start'),
  ];
}
