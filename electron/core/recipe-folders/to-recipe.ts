import type { KnownPort } from '../recipes/known-port.ts';
import { waitForExitCommand } from '../recipes/commands.ts';
import { defineRecipe } from '../recipes/define-recipe.ts';
import type { Recipe } from '../recipes/recipe.ts';
import { parseTimerMs, type ProductTimer } from '../recipes/timers.ts';
import { describeFolderAccess } from './client/application-access.ts';
import { buildCanaryClientSpec } from './client/canary.ts';
import { toDatabaseInfo } from './database-info.ts';
import type { FileTimer, RecipeFile } from './format/recipe-file.ts';
import { listRecipeLogs } from './logs.ts';
import { createStatusObserver } from './observe/observe-status.ts';
import { folderWarnings } from '../../../shared/model/warning-codes.ts';
import { buildFolderActions } from './plans/actions.ts';
import { FolderReplicaComparer } from './plans/replica-comparer.ts';
import { planFolderAddMember, planFolderDeploy } from './plans/deploy.ts';
import { checkMinimumClusterSize } from './plans/refusals.ts';
import { planFolderRemoveMember, planFolderEntryRemoval } from './plans/remove.ts';
import { toPrivileges } from './privileges.ts';
import { folderLabNetwork, scriptCommand } from './run-script.ts';
import type { DiskPart } from '../recipes/disk.ts';
import { buildFolderConfig } from './plans/config.ts';
import { buildFolderRecipeData } from './plans/data.ts';
import { buildFolderRecoveryAction } from './plans/recover.ts';
import { createFolderMembershipReader } from './plans/stored-membership.ts';
import { buildFolderVersions } from './plans/upgrade.ts';
import { getPreviousImageName } from './storage/recipe-images.ts';
import type { ConnectionTemplate } from '../../../shared/model/recipe.ts';
import { formParameter } from '../recipes/by-hand.ts';

/**
 * Converts the validated `recipe.yaml` of a recipe folder into an ordinary `Recipe`, the same interface that built-in
 * recipes implement. It runs no script and reads no file.
 * @param image see `Recipe.image`
 */
export function toRecipe(file: RecipeFile, { image }: { readonly image: string }): Recipe {
  // A lab can only be resized if the recipe has steps with which a node joins.
  const canResize = file.join.length > 0;
  const canary = buildCanaryClientSpec(file);
  const { upgrade, recoverQuorum, data, application } = file;
  // The data folders that disk faults can be applied to, each with the program that writes to it, if known.
  const diskParts = file.databases.flatMap(({ data: dataFolder, writtenBy }): readonly DiskPart[] =>
    dataFolder === null
      ? []
      : [{ folders: [dataFolder.path], user: dataFolder.user, ...(writtenBy !== null && { writtenBy }) }],
  );
  const programAlternatives = [...file.programs, 'node-status', 'node-listeners', 'ask-http']
    .join('|')
    .replaceAll('.', '\\.');
  return defineRecipe({
    info: {
      kind: file.name,
      title: file.title,
      summary: file.summary,
      ...(file.purpose === null ? {} : { purpose: file.purpose }),
      defaultNodes: file.nodes.default,
      maxNodes: file.nodes.max,
      memoryMiB: file.memoryMiB,
      databases: file.databases.map((database) => toDatabaseInfo(database, file)),
      warnings: folderWarnings,
      parameters: [...file.settings, formParameter],
      console: file.console,
      ...(file.connect.length === 0 ? {} : { connections: listConnections(file) }),
      privileges: toPrivileges(Object.fromEntries(file.needs.map(({ need, reason }) => [need, reason]))),
      canResize,
      // Its labs have no entities, such as Pacemaker's resources.
      objects: false,
    },
    image,
    check: (request) => checkMinimumClusterSize(file, request),
    networks: () => [folderLabNetwork],
    planDeploy: (lab) => planFolderDeploy(file, lab, image),
    ...(canResize
      ? {
          planAddMember: (lab) => planFolderAddMember(file, lab),
          planRemoveMember: (lab) => planFolderRemoveMember(file, lab),
          planEntryRemoval: (lab, host) => planFolderEntryRemoval(file, lab, host),
        }
      : {}),
    actions: [
      ...buildFolderActions(file),
      ...(recoverQuorum === null ? [] : [buildFolderRecoveryAction(file, recoverQuorum)]),
    ],
    ...(application && { describeClientAccess: (lab) => describeFolderAccess(file, application, lab) }),
    ...(file.config && { config: buildFolderConfig(file.config) }),
    ...(upgrade && { versions: buildFolderVersions(file, upgrade, getPreviousImageName(image)) }),
    ...(data && { data: buildFolderRecipeData(file, data) }),
    ...(diskParts.length > 0 && { disk: { parts: diskParts } }),
    ...(canary === null ? {} : { canary }),
    ...(file.timers.length > 0 && { listTimers: () => file.timers.map(toProductTimer) }),
    createComparer: (lab) => new FolderReplicaComparer(file, lab),
    readStoredMembership: createFolderMembershipReader(file),
    observe: createStatusObserver(file),
    logs: listRecipeLogs(file),
    listKnownPorts: () => listKnownPorts(file),
    // Matches exactly the name of one of the recipe's programs, or of Quorate's own helpers in the node.
    programPattern: new RegExp(`^(?:${programAlternatives})$`),
    // A node is idle once no script of a step runs in it. The timeout is in seconds.
    buildIdleWaitCommand: waitForExitCommand('run-script', 180),
    respondsWithoutCluster: true,
  });
}

const toProductTimer = ({ name, default: defaultMs, read, setting, restore, perNode }: FileTimer): ProductTimer => ({
  name,
  defaultMs,
  ...(setting !== null && { setting }),
  ...(restore !== null && { restoreCommand: restore }),
  ...(perNode && { scope: 'each node' }),
  read: async ({ operator, node }) => parseTimerMs(await operator.run(scriptCommand(node, read, /* user */ null))),
});

/** Lists the ports under the recipe's key `ports`, followed by any database ports that are missing from that key. */
function listKnownPorts({ ports, databases }: RecipeFile): readonly KnownPort[] {
  const allDatabasePorts = databases.flatMap(({ short: shortName, ports: databasePorts }) => {
    if (databasePorts === null) return [];
    if (databasePorts.clients === null || databasePorts.clients === databasePorts.peers)
      return [{ port: databasePorts.peers, name: shortName }];
    return [
      { port: databasePorts.peers, name: `${shortName} peers` },
      { port: databasePorts.clients, name: `${shortName} clients` },
    ];
  });
  const unlistedPorts = allDatabasePorts.filter(
    ({ port }) => !ports.some((listed) => listed.port === port && listed.transport === 'TCP'),
  );
  return [...ports, ...unlistedPorts.map((port): KnownPort => ({ ...port, transport: 'TCP' }))];
}

/** Ties each entry of `connect` to the database with its port, so that it follows the servers to another port. */
const listConnections = ({ connect, databases }: RecipeFile): readonly ConnectionTemplate[] =>
  connect.map((template) => {
    const database = databases.find(({ ports }) => ports?.clients === template.port);
    return database === undefined ? template : { ...template, database: database.id };
  });
