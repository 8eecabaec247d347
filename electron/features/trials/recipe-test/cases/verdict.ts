import { listed } from '../../../../../shared/text/sentences.ts';
import { mainDatabase, type RecipeFile } from '../../../../core/recipe-folders/format/recipe-file.ts';
import type { Case, Trying } from '../case.ts';
import { shapeOf } from '../../scripted/shape.ts';
import { stopServices } from '../../scripted/services.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { tryLoss, tryState } from '../writing/faults.ts';
import { keyOfKill, tryRounds, type State } from '../writing/rounds.ts';
import type { Tested } from '../../scripted/tested.ts';

const losses = { kill: 'killed', pause: 'paused', cut: 'cut' } as const;

/** The size at which a margin of 2 is first possible with a majority. */
const largerLab = 5;

const caseOf = (name: string, title: string, state: State): Case => ({
  id: `verdict/${name}`,
  title,
  run: (trying) => tryRounds(trying, state),
});

/** The kills in a healthy lab. */
export const healthyCase = (recipe: Tested): Case => ({
  ...caseOf('healthy', 'Healthy', { shape: shapeOf(recipe), fault: '' }),
  quick: true,
});

/** The states that every folder is tested in, with its default lab. */
export function stateCases(recipe: RecipeFile): readonly Case[] {
  const shape = shapeOf(recipe);
  const healthy = healthyCase(recipe);
  // The client needs a node that is left.
  if (shape.nodes === 1) return [healthy];
  const { leaderless, words } = mainDatabase(recipe);
  const roles = leaderless ? (['follower'] as const) : (['follower', 'leader'] as const);
  const who = (role: 'leader' | 'follower') => (role === 'leader' ? `the ${words.leader}` : `one ${words.follower}`);
  const lost = roles.flatMap((role) =>
    (['kill', 'pause', 'cut'] as const).map((action) =>
      caseOf(`${role}-${losses[action]}`, `With ${who(role)} ${action === 'cut' ? 'disconnected' : losses[action]}`, {
        shape,
        fault: action,
        reach: (trying, client) => tryLoss(trying, client, action, [client.roles.pick(role)], true),
      }),
    ),
  );
  const stopped = recipe.services.flatMap(({ name }) =>
    roles.map((role) =>
      caseOf(`${role}-without-${name}`, `With the service ${name} stopped on ${who(role)}`, {
        shape,
        fault: `stop ${name}`,
        reach: async (trying, client) => {
          const node = client.roles.pick(role);
          const what = `stop ${name} on ${client.roles.named(node)}`;
          await stopServices(client.lab, [node], [name]);
          await tryState(trying, client, what);
        },
      }),
    ),
  );
  return [healthy, ...quorumCases(recipe), ...lost, ...stopped];
}

/**
 * So many followers that no majority is left. That is counted here, because the status may be wrong about its quorum.
 */
const majorityOf = ({ lab, roles }: CanaryClient) => roles.followers.slice(0, Math.ceil(lab.usable.length / 2));

function quorumCases(recipe: RecipeFile): readonly Case[] {
  if (!recipe.databases.some(({ kind }) => kind === 'majority')) return [];
  const shape = shapeOf(recipe);
  const lose = (trying: Trying, client: CanaryClient) => {
    trying.tried.set(keyOfKill({ shape, fault: '' }, client, majorityOf(client)), trying.id);
    return tryLoss(trying, client, 'kill', majorityOf(client));
  };
  const restart = async (trying: Trying, client: CanaryClient) => {
    const { lab, roles } = client;
    const killed = majorityOf(client);
    const left = lab.usable.filter((node) => !killed.includes(node));
    await lab.act('kill', killed);
    await lab.act('restart', left);
    await tryState(trying, client, `kill ${listed(killed)}, restart ${listed(left.map((node) => roles.named(node)))}`);
  };
  return [
    caseOf('no-quorum', 'With a majority killed', { shape, fault: 'no quorum', reach: lose }),
    caseOf('restart-without-quorum', 'After a restart without a quorum', { shape, fault: 'restart', reach: restart }),
  ];
}

/** The healthy case in other labs: with the other value of each boolean setting, and with five nodes. */
export function variantCases(recipe: RecipeFile): readonly Case[] {
  const flipped = recipe.settings.flatMap(({ key, type, default: usual }) => {
    if (type !== 'boolean') return [];
    const shape = shapeOf(recipe, null, { [key]: !usual });
    return [caseOf(`${key}-${!usual}`, `Healthy, with ${key}=${!usual}`, { shape, fault: '' })];
  });
  const { min, max, default: usual } = recipe.nodes;
  if (min > largerLab || max < largerLab || usual === largerLab) return flipped;
  return [
    ...flipped,
    caseOf('five-nodes', 'Healthy, with five nodes', { shape: shapeOf(recipe, largerLab), fault: '' }),
  ];
}
