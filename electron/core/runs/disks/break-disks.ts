import { randomUUID } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import { diskFaultsKey, diskTitle, type DiskFault } from '../../../../shared/model/disk.ts';
import { hasMachines, type LabRequest } from '../../../../shared/model/request.ts';
import { nodeLines } from '../../../../shared/node-lines.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { FoundNode } from '../../../engines/found.ts';
import { auxiliaryRole } from '../../../engines/labels.ts';
import { requestOf } from '../../labs/request-of.ts';
import { allEnded } from '../../../lib/all-ended.ts';
import { unknownNode } from '../../../lib/unknown.ts';
import { diskFiles, faultWords } from '../../../engines/nodes/disk-files.ts';
import { recipeOf } from '../../recipes/catalogue.ts';
import { commandsStep, on } from '../../recipes/commands.ts';
import { canFail, hasDiskFaults, type Disk } from '../../recipes/disk.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import type { Step } from '../../steps/step.ts';
import type { RunsDeps } from '../deps.ts';
import { readLab } from '../read-lab.ts';
import { wipeSteps } from './wipe.ts';

/** A request to inject a disk fault into some nodes. */
export interface DiskBreak {
  readonly nodes: readonly string[];
  readonly fault: DiskFault;
  readonly force?: boolean | undefined;
}

/**
 * Checks that a disk fault can be simulated faithfully in this lab.
 * @returns the recipe's description of where its servers store data
 * @throws LabError 'input/invalid' if the fault would not be realistic
 */
export function diskFor({ info, disk }: Pick<Recipe, 'info' | 'disk'>, request: LabRequest, { is }: DiskFault): Disk {
  const refusal = (message: string, fix?: string) =>
    new LabError('input/invalid', message, { field: 'lab', ...(fix && { fix }) });
  // A virtual machine that is killed loses its page cache, so it needs no fault injection.
  if (is === 'power' && hasMachines(request)) return disk ?? { parts: [] };
  if (disk === undefined)
    throw refusal(
      `The recipe ${info.kind} does not say where its servers keep their data.`,
      'Give a database `data` in recipe.yaml.',
    );
  if (is === 'wipe') return disk;
  if (!canFail(disk))
    throw refusal(
      `This fault would not be real for ${info.title}: ${disk.whyNotReal ?? 'its recipe does not name the program that writes the data (`writtenBy`)'}.`,
      is === 'power' ? 'In a lab of virtual machines (`--vm`), each kill is a power failure.' : undefined,
    );
  if (!hasDiskFaults(request))
    throw refusal(
      `${request.name} was deployed without the setting ${diskFaultsKey}, which makes each write slower.`,
      `Deploy a lab with it, on Home or with \`quorate deploy ${request.recipe} --set ${diskFaultsKey}=true\``,
    );
  return disk;
}

/**
 * Builds the steps that inject a disk fault: a power cut, a wipe or a failing disk.
 * @throws LabError 'input/*' before anything is changed
 */
export async function breakSteps(
  deps: RunsDeps,
  lab: string,
  { nodes, fault, force }: DiskBreak,
): Promise<readonly Step[]> {
  const found = await deps.labs.find(lab);
  const request = requestOf(lab, found);
  const disk = diskFor(recipeOf(deps.recipes, request, found), request, fault);
  const targets = nodes.map((name) => {
    const node = found.nodes.find((one) => one.node === name);
    if (node === undefined) throw unknownNode(lab, name, found.nodes);
    return node;
  });
  if (fault.is === 'power') return [powerStep(deps, targets, hasMachines(request))];
  for (const { node, state, labels } of targets) {
    if (auxiliaryRole(labels) !== null)
      throw new LabError('input/invalid', `${node} stores no data.`, { field: 'node' });
    if (state !== 'running') throw new LabError('input/invalid', `${node} is not running.`, { field: 'node' });
  }
  if (fault.is !== 'bad') return wipeSteps(await readLab(deps, lab), disk, nodes, force === true);
  if (faultWords(fault).length === 0)
    throw new LabError('input/invalid', 'No fault of the disk is named.', { field: 'fault' });
  const chains = nodes.map((node) => [on(node, 'with-faults', '--add', ...faultWords(fault))]);
  return [commandsStep('disk', diskTitle(fault, listed(nodes)), chains)];
}

/**
 * The step that simulates a power cut. It kills the nodes, and leaves a marker file in each container, which makes the
 * node discard its unsynced writes when its servers start again. Nodes that had already stopped are skipped, since they
 * had time to write everything.
 * @param isVm whether the nodes are virtual machines, which need no marker
 */
function powerStep({ engine }: RunsDeps, targets: readonly FoundNode[], isVm: boolean): Step {
  const up = targets.filter(({ state }) => state === 'running' || state === 'paused');
  return {
    kind: 'work',
    id: 'power',
    title: diskTitle({ is: 'power' }, listed(targets.map(({ node }) => node))),
    timeout: 60_000,
    lines: [],
    run: async (task, onCommand) => {
      const cutting = up.map(async ({ id, name, labels }) => {
        const killing = engine.nodes.kill(id);
        for (const line of nodeLines(engine.traits.lines.actions, 'kill', name, [])) onCommand(line, killing);
        await killing;
        if (!isVm && auxiliaryRole(labels) === null)
          await engine.copyInto(id, [{ path: diskFiles.power, content: randomUUID(), mode: 0o644 }]);
      });
      await allEnded(cutting);
      task.note(up.length === 0 ? 'none was running' : 'what was not synced is lost');
    },
  };
}
