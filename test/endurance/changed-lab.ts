import { actOnNode } from '../../electron/engines/node-actions.ts';
import { setLinks } from '../../electron/links/change-links.ts';
import { recipes } from '../../electron/products/index.ts';
import { recipeOf } from '../../electron/recipes/catalogue.ts';
import { readWarned } from '../../electron/trials/proof/preview.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { quorumOf } from '../../shared/verdict/quorum.ts';
import { missingByRecipe } from '../engine/recipe-health.ts';
import type { OpenLab } from '../engine/recipe-suite-lab.ts';
import type { ChangedLab } from './hunt/change.ts';

/** Waits until a lab is healthy and all servers of a database take part, and returns what changes it. */
export async function whenHealthy(open: OpenLab, database: string, servers = 3): Promise<ChangedLab> {
  const { name, labs, engine } = open;
  const found = await labs.find(name);
  let roles: Pick<ChangedLab, 'leader' | 'followers'> | undefined;
  const missing = (view: LabView) => {
    const seen = view.databases.find(({ id }) => id === database);
    if (seen === undefined) return `no database ${database}`;
    const { leader, voting, members } = quorumOf(seen);
    const [first, second] = members.filter((node) => node !== leader);
    // After a restore, all members can be online before each has its vote again.
    if (leader === null || first === undefined || second === undefined || voting.length !== servers)
      return `${voting.length} of ${servers} servers take part`;
    roles = { leader, followers: [first, second] };
    return missingByRecipe(recipeOf(recipes, view.request, found), found, view);
  };
  await labs.waitFor(name, missing, { timeout: 300_000, signal: new AbortController().signal });
  if (roles === undefined) throw new Error('The lab is not healthy.');
  return {
    ...roles,
    act: (node, action) => actOnNode({ engine, labs }, name, node, action),
    link: async (senders, receivers, fault = {}) => {
      const links = senders.flatMap((from) =>
        receivers.filter((to) => to !== from).map((to) => ({ from, to, delayMs: 0, loss: 100, ...fault })),
      );
      await setLinks(open, { lab: name, links });
    },
    sh: async (node, line) => {
      const { exitCode, stdout, stderr } = await open.exec(node, 'sh', '-c', line);
      if (exitCode !== 0) throw new Error(`${node}: ${line}: ${stderr || stdout}`);
      return stdout;
    },
  };
}

/** The lab as a proof's test client needs it. */
export const writable = ({ engine, labs, images, name }: OpenLab) =>
  readWarned({ engine, labs, images, recipes, closeTerminals: () => 0 }, name);
