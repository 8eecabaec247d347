import { formatList } from '../../../../../shared/text/sentences.ts';
import { getMainDatabase, type RecipeFile } from '../../../../core/recipe-folders/format/recipe-file.ts';
import type { RecipeTestCase, CaseContext } from '../case.ts';
import { getLabSizeAndSettings } from '../../scripted/lab-shape.ts';
import { stopServices } from '../../scripted/services.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { testNodeLoss, testWritesAgainstHeadline } from '../writing/faults.ts';
import { getKillKey, testKillRounds, type TestedLabState } from '../writing/kill-rounds.ts';
import type { RecipeUnderTest } from '../../scripted/recipe-under-test.ts';

const pastTenseOfAction = { kill: 'killed', pause: 'paused', cut: 'cut' } as const;

/** The smallest lab in which a majority survives the loss of two nodes. */
const largeLabNodeCount = 5;

/** The `faultName` of a healthy lab. */
const noFault = '';

/** Builds a case that brings a lab into one state, and verifies the headline there by killing nodes. */
const buildCase = (name: string, title: string, state: TestedLabState): RecipeTestCase => ({
  id: `verdict/${name}`,
  title,
  run: (context) => testKillRounds(context, state),
});

/** Returns the case that verifies the headline of a healthy lab with real kills. */
export const healthyCase = (recipe: RecipeUnderTest): RecipeTestCase => ({
  ...buildCase('healthy', 'Healthy', { labShape: getLabSizeAndSettings(recipe), faultName: noFault }),
  isInQuickRun: true,
});

/**
 * Returns the cases that verify the headline of a recipe folder's default lab with real kills and writes: while it is
 * healthy, and in each degraded state (a node killed, paused or disconnected, a service stopped, no quorum).
 */
export function stateCases(recipe: RecipeFile): readonly RecipeTestCase[] {
  const shape = getLabSizeAndSettings(recipe);
  const healthy = healthyCase(recipe);
  // A single-node lab has no degraded states to test, because the client needs a surviving node.
  if (shape.nodes === 1) return [healthy];
  const { leaderless, words: roleNames } = getMainDatabase(recipe);
  const roles = leaderless ? (['follower'] as const) : (['follower', 'leader'] as const);
  const describeRole = (role: 'leader' | 'follower') =>
    role === 'leader' ? `the ${roleNames.leader}` : `one ${roleNames.follower}`;
  const lossCases = roles.flatMap((role) =>
    (['kill', 'pause', 'cut'] as const).map((action) =>
      buildCase(
        `${role}-${pastTenseOfAction[action]}`,
        `With ${describeRole(role)} ${action === 'cut' ? 'disconnected' : pastTenseOfAction[action]}`,
        {
          labShape: shape,
          faultName: action,
          enterState: (context, client) => {
            // Further kills follow this loss, so it is enough to see writes work once.
            const hasLaterKill = true;
            return testNodeLoss(context, client, action, [client.roles.pickNode(role)], hasLaterKill);
          },
        },
      ),
    ),
  );
  const stoppedServiceCases = recipe.services.flatMap(({ name }) =>
    roles.map((role) =>
      buildCase(`${role}-without-${name}`, `With the service ${name} stopped on ${describeRole(role)}`, {
        labShape: shape,
        faultName: `stop ${name}`,
        enterState: async (context, client) => {
          const node = client.roles.pickNode(role);
          const faultTitle = `stop ${name} on ${client.roles.formatNode(node)}`;
          await stopServices(client.lab, [node], [name]);
          await testWritesAgainstHeadline(context, client, faultTitle);
        },
      }),
    ),
  );
  return [healthy, ...quorumCases(recipe), ...lossCases, ...stoppedServiceCases];
}

/**
 * Returns enough followers that no majority is left without them. The number is computed here, because the recipe's
 * status script may report its quorum wrongly.
 */
const pickNodesToLoseQuorum = ({ lab, roles }: CanaryClient) =>
  roles.followers.slice(0, Math.ceil(lab.usableNodes.length / 2));

/** Returns the cases in which a database loses its majority. A recipe without such a database has none. */
function quorumCases(recipe: RecipeFile): readonly RecipeTestCase[] {
  if (!recipe.databases.some(({ kind }) => kind === 'majority')) return [];
  const shape = getLabSizeAndSettings(recipe);
  const killMajority = (context: CaseContext, client: CanaryClient) => {
    // The healthy case would try the same kill. Register it, so that it is not repeated.
    context.triedKills.set(
      getKillKey({ labShape: shape, faultName: noFault }, client, pickNodesToLoseQuorum(client)),
      context.id,
    );
    return testNodeLoss(context, client, 'kill', pickNodesToLoseQuorum(client));
  };
  const killMajorityAndRestartRest = async (context: CaseContext, client: CanaryClient) => {
    const { lab, roles } = client;
    const killed = pickNodesToLoseQuorum(client);
    const survivors = lab.usableNodes.filter((node) => !killed.includes(node));
    await lab.actOnNodes('kill', killed);
    await lab.actOnNodes('restart', survivors);
    await testWritesAgainstHeadline(
      context,
      client,
      `kill ${formatList(killed)}, restart ${formatList(survivors.map((node) => roles.formatNode(node)))}`,
    );
  };
  return [
    buildCase('no-quorum', 'With a majority killed', {
      labShape: shape,
      faultName: 'no quorum',
      enterState: killMajority,
    }),
    buildCase('restart-without-quorum', 'After a restart without a quorum', {
      labShape: shape,
      faultName: 'restart',
      enterState: killMajorityAndRestartRest,
    }),
  ];
}

/** Returns the healthy case for variants of the lab: with each boolean setting flipped, and with five nodes. */
export function variantCases(recipe: RecipeFile): readonly RecipeTestCase[] {
  const flippedSettingCases = recipe.settings.flatMap(({ key, type, default: defaultValue }) => {
    if (type !== 'boolean') return [];
    const shape = getLabSizeAndSettings(recipe, /* nodeCount */ null, { [key]: !defaultValue });
    return [
      buildCase(`${key}-${!defaultValue}`, `Healthy, with ${key}=${!defaultValue}`, {
        labShape: shape,
        faultName: noFault,
      }),
    ];
  });
  const { min, max, default: defaultNodeCount } = recipe.nodes;
  if (min > largeLabNodeCount || max < largeLabNodeCount || defaultNodeCount === largeLabNodeCount)
    return flippedSettingCases;
  return [
    ...flippedSettingCases,
    buildCase('five-nodes', 'Healthy, with five nodes', {
      labShape: getLabSizeAndSettings(recipe, largeLabNodeCount),
      faultName: noFault,
    }),
  ];
}
