import { hasVotes } from '../../../../shared/model/database.ts';
import { upgradeId } from '../../../../shared/model/recipe.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { commandsStep } from '../../recipes/commands.ts';
import type { Change } from '../../recipes/guard/changes.ts';
import { guardSteps } from '../../recipes/guard/guard.ts';
import { viewOf } from '../../recipes/lab-objects.ts';
import { consentTo } from '../../recipes/losses.ts';
import { refuseRestart, upgradedStep } from '../../recipes/upgrade.ts';
import type { Versions } from '../../recipes/versions.ts';
import type { FileUpgrade, RecipeFile } from '../format/recipe-file.ts';
import { foreignText } from '../foreign-text.ts';
import { scriptOn } from '../run-script.ts';
import { FolderCopies } from './copies.ts';
import { FileSteps } from './file-steps.ts';
import { heirsIn, leaderIn, membersIn, withMember } from './members.ts';
import { isOnlyPrimary } from './refusals.ts';
import { isCheck } from '../../steps/step.ts';

/**
 * Implements the setting `version` and the action `upgrade` for a recipe folder, from its key `upgrade`.
 * @param image the name of the image with the older version
 */
export function versionsOf(file: RecipeFile, upgrade: FileUpgrade, image: string): Versions {
  const { from, to, leaderLast } = upgrade;
  const install = (node: string) => [scriptOn(node, upgrade.install, null)];
  return {
    product: file.databases[0]?.title ?? file.title,
    previous: from,
    current: to,
    other: { is: 'previous', image },
    help: `Installs ${to} in the running node, and restarts its servers.`,
    install,
    caution: ({ view, node }, older) => {
      const others = older.filter((one) => one !== node);
      if (leaderLast === null || others.length === 0 || leaderIn(file, view) !== node) return null;
      return `${node} leads, and ${listed(others)} still ${plural(others.length, 'has', 'have')} ${from}. ${foreignText(leaderLast)}`;
    },
    steps: (request) => {
      refuseRestart(request);
      const { node, settings } = request;
      const view = viewOf(request);
      const ledDatabases = view.databases.filter((database) => !hasVotes(database) && isOnlyPrimary(database, node));
      const changes = ledDatabases.flatMap((database): readonly Change[] => [
        { does: 'promote', database },
        ...(heirsIn(database).length === 0 ? [{ does: 'stop', database, nodes: [node] } as const] : []),
      ]);
      const members = withMember(membersIn(file, view), node);
      const guarded = { changes, copies: new FolderCopies(file, request), consent: consentTo(upgradeId, request) };
      const steps = new FileSteps(request).of({
        id: 'upgrade',
        steps: upgrade.steps,
        nodes: [node],
        members,
        settings,
        handsOver: ledDatabases.length > 0,
      });
      return [
        ...steps.filter(isCheck),
        ...guardSteps('guard', guarded),
        commandsStep('install', `Install ${to} on ${node}`, [install(node)], { timeout: 300_000 }),
        ...steps.filter((step) => !isCheck(step)),
        upgradedStep(request, to),
      ];
    },
  };
}
