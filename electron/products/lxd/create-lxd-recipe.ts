import { observeWith } from '../../core/observers/life-cycle.ts';
import { watchLxd } from './observe/observe-lxd.ts';
import { incusSources, lxdSources } from './observe/sources.ts';
import { defineRecipe } from '../../core/recipes/define-recipe.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';
import { nodeCommand } from '../../core/recipes/commands.ts';
import { planLxdDeployment } from './deploy.ts';
import { getLabDialect } from './daemon-commands.ts';
import type { LxdDialect } from './dialect.ts';
import { buildPreseedDocuments } from './documents.ts';
import { lxdActions } from './actions/index.ts';
import { buildLxdRecipeInfo } from './info.ts';
import { listLxdNetworks } from './nodes.ts';
import { planLxdMemberAddition, planLxdMemberRemoval } from './resize.ts';
import { checkLxdSettings, deriveSettingsFromPreseed } from './settings.ts';
import { describeServerConfig } from './server-config.ts';
import { listLxdTimers } from './timers.ts';
import { createLxdTestClient } from './test-client.ts';
import { getLxdLogFile } from './logs.ts';
import { apiPort } from './commands.ts';
import { buildLxdTroubles } from './troubles/troubles.ts';
import { describeLxdVersions } from './actions/upgrade.ts';
import { guardLocalData } from './local-data.ts';
import { withSolutions } from '../../core/recipes/troubles/solution.ts';
import { buildLxdSolutions } from './troubles/solutions.ts';
import { createDqliteMembershipReader } from './replicas/stored-membership.ts';
import { describeLxdAccess } from './client-access.ts';
import { getLxdRoleRules } from './role-rules.ts';

/** Creates the recipe for LXD or Incus. Both use the same plans; `dialect` supplies the names and paths that differ. */
export function createLxdRecipe(dialect: LxdDialect): Recipe {
  return defineRecipe({
    info: buildLxdRecipeInfo(dialect),
    describeClientAccess: (lab) => describeLxdAccess(dialect, lab),
    programPattern: /^(?:lx[cd]|incus)$/,
    image: dialect.kind,
    config: describeServerConfig(dialect),
    logs: [getLxdLogFile(dialect.kind)],
    listKnownPorts: () => [{ transport: 'TCP', port: apiPort, name: 'API, dqlite' }],
    // `usageMarker` shows that the next version has used a node's data: the file then contains the text.
    upgrade: {
      image: `${dialect.kind}-next`,
      usageMarker: { file: dialect.localDatabase, text: dialect.nextVersionPatchName },
    },
    versions: describeLxdVersions(dialect),
    disk: {
      parts: [{ folders: [dialect.dataFolder], user: null }],
      // The disk can only be wiped. This tells the user why it cannot be made slow, full or failing.
      whyFaultsUnsupported:
        'dqlite writes its log with asynchronous I/O, which Quorate can neither delay nor take back',
      // 'unknown': inspect the node's files for instances and volumes, instead of relying on the cluster's list.
      planWipeGuard: (lab, consent) => guardLocalData(dialect, lab, 'unknown', consent),
    },
    check: (request) => checkLxdSettings(dialect, request),
    deriveSettingsFromFile: (text) => deriveSettingsFromPreseed(dialect, text),
    networks: listLxdNetworks,
    planDeploy: (lab) => planLxdDeployment(getLabDialect(dialect, lab), lab),
    planAddMember: (lab) => planLxdMemberAddition(getLabDialect(dialect, lab), lab),
    planRemoveMember: (lab) => planLxdMemberRemoval(getLabDialect(dialect, lab), lab),
    getRoleRules: getLxdRoleRules,
    actions: lxdActions(dialect),
    canary: {
      database: 'dqlite',
      createClient: (clientNode) => createLxdTestClient(clientNode, dialect.socket),
      // A follower sends each statement of a transaction to the leader and waits for its result, so a write crosses a
      // delayed link many times. This weight lengthens the timeouts of writes accordingly.
      linkDelayFactor: 5,
      // The daemon restarts after the kill. Unlike `systemctl`, this command also works in nodes with an older image.
      // The brackets keep the pattern from matching the shell that runs the command.
      buildKillServerCommand: (node) =>
        nodeCommand(node, 'pkill', '-KILL', '-f', `${dialect.daemonProcessName} --grou[p]`),
    },
    listTimers: () => listLxdTimers(dialect),
    troubles: withSolutions(buildLxdTroubles(dialect), buildLxdSolutions(dialect)),
    listDocuments: (lab) => buildPreseedDocuments(dialect, lab),
    observe: observeWith((lab) => watchLxd(lab, dialect.kind === 'lxd' ? lxdSources : incusSources)),
    readStoredMembership: createDqliteMembershipReader(dialect),
    // The daemons respond even if they have not joined a cluster.
    respondsWithoutCluster: true,
    storesZones: true,
  });
}
