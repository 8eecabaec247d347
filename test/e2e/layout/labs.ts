import type { Page } from '@playwright/test';
import { buildRecipeCard } from '../../../electron/backend/recipe-cards.ts';
import { postgresPrimaryFacts, postgresStandbyFacts } from '../../fakes/products/postgres-servers.ts';
import { recipes } from '../../../electron/products/index.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { ScreenServer } from '../lab/screen-server.ts';
import { lxdView } from '../lab/lxd-views.ts';
import { pacemakerView } from '../lab/pacemaker-view.ts';
import { postgresView } from '../lab/postgres-view.ts';
import { healthy, openView } from '../lab/screen.ts';
import { labView } from '../lab/views.ts';

/** The longest name that a lab can have, without a hyphen at which it could wrap. */
export const longName = 'wwwwwmmmmmwwwwwmmmmmwwwwwmmmmm32';

const lost = { 1: 'killed', 3: 'paused' } as const;
const domains = ['first-rack-of-the-basement', 'second-rack-of-the-basement'];
const streaming = [
  postgresPrimaryFacts('node-1', [2, 3]),
  postgresStandbyFacts('node-2', 1),
  postgresStandbyFacts('node-3', 1),
];
const named = (recipe: string, view: LabView): LabView => ({
  ...view,
  name: longName,
  recipeTitle: recipes.get(recipe)?.info.title ?? recipe,
  request: { ...view.request, name: longName, recipe },
});

/** Labs of each kind of screen, healthy and broken. They are made anew for each test, since their observations age. */
export const labs: Readonly<Record<string, () => LabView>> = {
  MicroOVN: () => named('microovn', labView(healthy)),
  'twelve nodes of OVN without a quorum': () =>
    named('ovn-raft', labView({ ...healthy, nodes: 12, fate: lost, leaders: { cluster: null, nb: null, sb: null } })),
  'active-backup': () => named('ovn-active-backup', pacemakerView(1)),
  Pacemaker: () => named('ovn-pacemaker', pacemakerView(2)),
  LXD: () => named('lxd', lxdView({ nodes: 5, leader: 2, domains, fate: { 4: 'killed' } })),
  Incus: () => named('incus', lxdView({ nodes: 3, called: { 3: 'Evacuated' } })),
  PostgreSQL: () => named('postgres', postgresView(streaming)),
  openATTIC: () => named('openattic', postgresView(streaming)),
};

/** Opens a lab with the real recipes, so that their own actions, settings and texts are shown. */
export async function openLab(page: Page, view: LabView): Promise<ScreenServer> {
  const cards = await Promise.all(
    [...recipes.values()].map((recipe) => buildRecipeCard(recipe, Promise.resolve('ready'))),
  );
  return openView(page, view, { 'recipe.list': () => cards });
}
