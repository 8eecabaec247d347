import { upgradeId } from '../../../../shared/model/recipe.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import { planUpgradeOrder } from '../../../core/recipes/upgrade.ts';
import type { ProductVersions } from '../../../core/recipes/versions.ts';
import type { ScheduleStep } from './file/schedule.ts';
import type { NamedExperiment } from './file/sources.ts';

const pauseStep: ScheduleStep = { kind: 'wait', ms: 2000, nodes: [] };

/**
 * Builds the rolling upgrade of a whole lab as an experiment, so that it measures the downtime and counts lost writes.
 * @param request holds only the settings that the user gave explicitly. They apply to the upgrade of every node
 * @throws LabError 'input/invalid' if there is nothing to upgrade
 */
export function buildUpgradeExperiment(versions: ProductVersions, request: ActionRequest): NamedExperiment {
  const upgradeSteps = planUpgradeOrder(versions, request).map(({ node, settings }): ScheduleStep => ({
    kind: 'action',
    action: upgradeId,
    settings: { ...request.settings, ...settings },
    nodes: [node],
  }));
  const { product, previous: previousVersion, current: currentVersion } = versions;
  return {
    name: upgradeId,
    fileName: upgradeId,
    isUpgrade: true,
    errors: [],
    experiment: {
      title: `Upgrade ${product} from ${previousVersion} to ${currentVersion}`,
      description: 'One node after the other, in the documented order.',
      schedule: { steps: [pauseStep, ...upgradeSteps, pauseStep] },
    },
  };
}
