import { join } from 'node:path';
import { createRecipeStore } from '../../../electron/backend/all-recipes.ts';
import { recipes } from '../../../electron/products/index.ts';
import { getRecipeListing } from '../../../electron/products/listings.ts';
import { readWalkthrough } from '../../../electron/features/walkthroughs/parsing/read-walkthrough.ts';
import {
  resolveWalkthroughPath,
  listShippedWalkthroughs,
  readWalkthroughText,
} from '../../../electron/features/walkthroughs/storage/shipped.ts';
import { listRunnableCommands } from '../../../electron/features/walkthroughs/storage/walkthrough-files.ts';
import { buildWalkthroughCard } from '../../../electron/features/walkthroughs/watch-cards.ts';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import { listRequestedLabs } from '../../../shared/walkthrough/rights.ts';
import type { WalkthroughCard, WalkthroughFile } from '../../../shared/walkthrough/walkthrough.ts';

/** Without those that the user of this machine has added. */
const withFolders = createRecipeStore({ stateFolder: join(import.meta.dirname, '..', '..', 'output', 'no-recipes') });

/** The shipped recipes, as Home gets them. */
export const realRecipes: readonly RecipeCard[] = [...withFolders.values()].map(({ info, canary, version }) => ({
  ...info,
  ...getRecipeListing(info.kind),
  ...(canary === undefined ? {} : { drills: { database: canary.database } }),
  ...(version === undefined
    ? { image: 'ready' }
    : { image: 'to-build', version: { hash: version, origin: 'shipped' } }),
}));

/** The shipped walkthroughs by their names, in the order of the course. */
export const shipped = new Map(
  await Promise.all(
    (await listShippedWalkthroughs()).map(async (name) => {
      const { walkthrough } = readWalkthrough(
        await readWalkthroughText(await resolveWalkthroughPath(name)),
        withFolders,
      );
      if (walkthrough === null) throw new Error(`${name} cannot be read.`);
      return [name, walkthrough] as const;
    }),
  ),
);

/** Their cards, before any was started. */
export const courseCards: readonly WalkthroughCard[] = [...shipped].map(([name, walkthrough]) => ({
  ...buildWalkthroughCard(name, walkthrough, withFolders, true),
  progress: null,
}));

const { walkthrough: own, problems } = readWalkthrough(
  `---
title: Instances in a cluster
minutes: 2
recipe: lxd
nodes: 1
settings: { instances: true }
---

Run a container on a member.

## Launch

\`\`\`bash node-1
lxc launch images:debian/13 first --config limits.memory=128MiB --config security.nesting=true
\`\`\`

- [ ] It runs \`node-1$ lxc list --format csv | grep -q RUNNING\`
`,
  recipes,
);
if (own === null) throw new Error(problems.map(({ message }) => message).join(' '));

/** A walkthrough of somebody else, whose lab gets rights over the host. */
export const strangers: { readonly card: WalkthroughCard; readonly file: WalkthroughFile } = {
  card: { ...buildWalkthroughCard('/own.md', own, recipes, false), progress: null },
  file: {
    walkthrough: own,
    problems: [],
    shipped: false,
    labs: listRequestedLabs(own, ({ recipe }) => recipes.get(recipe)?.info),
    commands: listRunnableCommands(own),
  },
};
