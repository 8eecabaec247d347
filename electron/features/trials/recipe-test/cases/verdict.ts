import { formatList } from '../../../../../shared/text/sentences.ts';
import { getMainDatabase, type RecipeFile } from '../../../../core/recipe-folders/format/recipe-file.ts';
import type { RecipeTestCase, CaseContext } from '../case.ts';
import { getLabSizeAndSettings } from '../../scripted/lab-shape.ts';
import { stopServices } from '../../scripted/services.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { testNodeLoss, testWritesAgainstHeadline } from '../writing/faults.ts';
import { getKillKey, testKillRounds, type TestedLabState } from '../writing/kill-rounds.ts';
import type { RecipeUnderTest } from '../../scripted/recipe-under-test.ts';

type Role = 'leader' | 'follower';

/** The ways in which a case makes a lab lose a node. */
const lossActions = ['kill', 'pause', 'cut'] as const;
const pastTenseOfAction = { kill: 'killed', pause: 'paused', cut: 'cut' } as const;

/** The smallest lab in which a majority survives the loss of two nodes. */
const largeLabNodeCount = 5;

/** The `faultName` of a healthy lab. */
const noFault = '';

/**
 * Builds a case that verifies the headline in one state of a lab. The case deploys a lab with the size and settings in
 * `labShape`, injects the state's fault with `enterState`, and then kills further nodes, to see whether writes behave
 * as the headline predicts. All cases share a record of these kills (`triedKills`), so that none is repeated.
 * `faultName` tells the states apart in that record.
 */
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
  const roles: readonly Role[] = getMainDatabase(recipe).leaderless ? ['follower'] : ['follower', 'leader'];
  const lossCases = roles.flatMap((role) => lossActions.map((action) => buildLossCase(recipe, role, action)));
  const stoppedServiceCases = recipe.services.flatMap(({ name }) =>
    roles.map((role) => buildStoppedServiceCase(recipe, role, name)),
  );
  return [healthy, ...quorumCases(recipe), ...lossCases, ...stoppedServiceCases];
}

/** Builds the case in which one node with this role is killed, paused or disconnected. */
function buildLossCase(recipe: RecipeFile, role: Role, action: (typeof lossActions)[number]): RecipeTestCase {
  return buildCase(
    `${role}-${pastTenseOfAction[action]}`,
    `With ${describeRole(recipe, role)} ${action === 'cut' ? 'disconnected' : pastTenseOfAction[action]}`,
    {
      labShape: getLabSizeAndSettings(recipe),
      faultName: action,
      enterState: (context, client) =>
        testNodeLoss(context, client, action, [client.roles.pickNode(role)], /* hasLaterKill */ true),
    },
  );
}

/** Builds the case in which a service is stopped on one node with this role. */
function buildStoppedServiceCase(recipe: RecipeFile, role: Role, service: string): RecipeTestCase {
  return buildCase(
    `${role}-without-${service}`,
    `With the service ${service} stopped on ${describeRole(recipe, role)}`,
    {
      labShape: getLabSizeAndSettings(recipe),
      faultName: `stop ${service}`,
      enterState: async (context, client) => {
        const node = client.roles.pickNode(role);
        const faultTitle = `stop ${service} on ${client.roles.formatNode(node)}`;
        await stopServices(client.lab, [node], [service]);
        await testWritesAgainstHeadline(context, client, faultTitle);
      },
    },
  );
}

/** Names a node by its role in the product's own words, e.g. `the primary` or `one replica`. */
function describeRole(recipe: RecipeFile, role: Role): string {
  const { words } = getMainDatabase(recipe);
  return role === 'leader' ? `the ${words.leader}` : `one ${words.follower}`;
}

/**
 * Returns enough followers that no majority is left without them. The number is computed here, because the recipe's
 * status script may report its quorum wrongly.
 */
const pickNodesToLoseQuorum = ({ lab, roles }: CanaryClient) =>
  roles.followers.slice(0, Math.ceil(lab.usableNodes.length / 2));

/**
 * Returns the cases in which a database with elections (kind `majority`) loses its quorum. A recipe without such a
 * database has none.
 */
function quorumCases(recipe: RecipeFile): readonly RecipeTestCase[] {
  if (!recipe.databases.some(({ kind }) => kind === 'majority')) return [];
  const shape = getLabSizeAndSettings(recipe);
  const killMajority = (context: CaseContext, client: CanaryClient) => {
    const majority = pickNodesToLoseQuorum(client);
    // This state is entered by killing a majority of a healthy lab, which the healthy case would also try. So record
    // the kill under the key that the healthy case would use, and that case skips it.
    const keyInHealthyCase = getKillKey({ labShape: shape, faultName: noFault }, client, majority);
    context.triedKills.set(keyInHealthyCase, context.id);
    return testNodeLoss(context, client, 'kill', majority);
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

/** Returns the healthy case for other shapes of the lab: with each boolean setting flipped, and with five nodes. */
export function otherShapeCases(recipe: RecipeFile): readonly RecipeTestCase[] {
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
