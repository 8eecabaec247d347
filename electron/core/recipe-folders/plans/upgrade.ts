import { hasElections } from '../../../../shared/model/database.ts';
import { upgradeId } from '../../../../shared/model/recipe.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { commandsStep } from '../../recipes/commands.ts';
import type { GuardedChange } from '../../recipes/guard/changes.ts';
import { buildGuardSteps } from '../../recipes/guard/guard.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import { getActionConsent } from '../../recipes/losses.ts';
import { refuseUnsafeRestart, waitForUpgradeStep } from '../../recipes/upgrade.ts';
import type { ProductVersions } from '../../recipes/versions.ts';
import type { FileUpgrade, RecipeFile } from '../format/recipe-file.ts';
import { sanitiseScriptText } from '../sanitise-script-text.ts';
import { scriptCommand } from '../run-script.ts';
import { FolderReplicaComparer } from './replica-comparer.ts';
import { FileStepPlanner } from './file-steps.ts';
import { listFollowersNewestFirst, findMainLeader, getStepMembers, withMember } from './members.ts';
import { isOnlyPrimary } from './refusals.ts';
import { isCheckStep } from '../../steps/step.ts';

/**
 * Implements the setting `version` and the action `upgrade` for a recipe folder, from its key `upgrade`. Upgrading one
 * node runs the recipe's checks, the guard, the `install` script and the recipe's other steps, and then waits for the
 * new version. If the recipe wants the leader upgraded last, any other order gets a caution.
 * @param oldVersionImage the name of the image with the older version
 */
export function buildFolderVersions(file: RecipeFile, upgrade: FileUpgrade, oldVersionImage: string): ProductVersions {
  const { from: oldVersion, to: newVersion, leaderLast: leaderLastReason } = upgrade;
  const buildInstallCommands = (node: string) => [scriptCommand(node, upgrade.install, /* user */ null)];
  return {
    product: file.databases[0]?.title ?? file.title,
    previous: oldVersion,
    current: newVersion,
    secondImage: { version: 'previous', image: oldVersionImage },
    help: `Installs ${newVersion} in the running node, and restarts its servers.`,
    buildInstallCommands,
    describeRisk: ({ view, node }, nodesWithOldVersion) => {
      const otherOldNodes = nodesWithOldVersion.filter((one) => one !== node);
      if (leaderLastReason === null || otherOldNodes.length === 0 || findMainLeader(file, view) !== node) return null;
      return `${node} leads, and ${formatList(otherOldNodes)} still ${plural(otherOldNodes.length, 'has', 'have')} ${oldVersion}. ${sanitiseScriptText(leaderLastReason)}`;
    },
    planSteps: (request) => {
      refuseUnsafeRestart(request);
      const { node, settings } = request;
      const view = requireView(request);
      const databasesWhereNodeIsPrimary = view.databases.filter(
        (database) => !hasElections(database) && isOnlyPrimary(database, node),
      );
      // Upgrading a primary promotes a follower. If none can be promoted, the guard also checks the stop of the
      // primary.
      const changes = databasesWhereNodeIsPrimary.flatMap((database): readonly GuardedChange[] => [
        { kind: 'promote', database },
        ...(listFollowersNewestFirst(database).length === 0
          ? [{ kind: 'stop', database, nodes: [node] } as const]
          : []),
      ]);
      const members = withMember(getStepMembers(file, view), node);
      const guardOptions = {
        changes,
        comparer: new FolderReplicaComparer(file, request),
        consent: getActionConsent(upgradeId, request),
      };
      const recipeSteps = new FileStepPlanner(request).plan({
        idPrefix: 'upgrade',
        steps: upgrade.steps,
        nodes: [node],
        members,
        settings,
        isSwitchover: databasesWhereNodeIsPrimary.length > 0,
      });
      return [
        ...recipeSteps.filter(isCheckStep),
        ...buildGuardSteps('guard', guardOptions),
        commandsStep('install', `Install ${newVersion} on ${node}`, [buildInstallCommands(node)], { timeout: 300_000 }),
        ...recipeSteps.filter((step) => !isCheckStep(step)),
        waitForUpgradeStep(request, newVersion),
      ];
    },
  };
}
