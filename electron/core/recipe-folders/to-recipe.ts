import type { KnownPort } from '../recipes/known-port.ts';
import { untilEnded } from '../recipes/commands.ts';
import { defineRecipe } from '../recipes/define-recipe.ts';
import type { Recipe } from '../recipes/recipe.ts';
import { canaryOf } from './client/canary.ts';
import { databaseInfo } from './database-info.ts';
import type { RecipeFile } from './format/recipe-file.ts';
import { logsOf } from './logs.ts';
import { observeStatus } from './observe/observe-status.ts';
import { folderWarnings } from './observe/warnings.ts';
import { actionsOf } from './plans/actions.ts';
import { FolderCopies } from './plans/copies.ts';
import { addSteps, deploySteps } from './plans/deploy.ts';
import { checkSize } from './plans/refusals.ts';
import { formParameter, forms } from './plans/nodes.ts';
import { removeSteps } from './plans/remove.ts';
import { privilegesOf } from './privileges.ts';
import { network } from './run-script.ts';
import type { DiskPart } from '../recipes/disk.ts';
import { dataOf } from './plans/data.ts';
import { recoveryOf } from './plans/recover.ts';
import { versionsOf } from './plans/upgrade.ts';
import { previousImage } from './storage/recipe-images.ts';

/**
 * Converts the validated `recipe.yaml` of a recipe folder into an ordinary `Recipe`, the same interface that built-in
 * recipes implement. It runs no script and reads no file.
 * @param image see `Recipe.image`
 */
export function toRecipe(file: RecipeFile, { image }: { readonly image: string }): Recipe {
  const canResize = file.join.length > 0;
  const canary = canaryOf(file);
  const { upgrade, recoverQuorum, data } = file;
  const diskParts = file.databases.flatMap(({ data: dataFolder, writtenBy }): readonly DiskPart[] =>
    dataFolder === null
      ? []
      : [{ folders: [dataFolder.path], user: dataFolder.user, ...(writtenBy !== null && { writtenBy }) }],
  );
  return defineRecipe({
    info: {
      kind: file.name,
      title: file.title,
      summary: file.summary,
      ...(file.purpose === null ? {} : { purpose: file.purpose }),
      defaultNodes: file.nodes.default,
      maxNodes: file.nodes.max,
      memoryMiB: file.memoryMiB,
      databases: file.databases.map((database) => databaseInfo(database, file)),
      warnings: folderWarnings,
      parameters: [...file.settings, formParameter],
      console: file.console,
      ...(file.connect.length === 0 ? {} : { connections: file.connect }),
      privileges: privilegesOf(Object.fromEntries(file.needs.map(({ need, reason }) => [need, reason]))),
      canResize,
      objects: false,
    },
    image,
    check: (request) => checkSize(file, request),
    networks: () => [network],
    deploy: (lab) => deploySteps(file, lab, image),
    ...(canResize ? { addMember: (lab) => addSteps(file, lab), removeMember: (lab) => removeSteps(file, lab) } : {}),
    actions: [...actionsOf(file), ...(recoverQuorum === null ? [] : [recoveryOf(file, recoverQuorum)])],
    ...(upgrade && { versions: versionsOf(file, upgrade, previousImage(image)) }),
    ...(data && { data: dataOf(file, data) }),
    ...(diskParts.length > 0 && { disk: { parts: diskParts } }),
    ...(canary === null ? {} : { canary }),
    copies: (lab) => new FolderCopies(file, lab),
    observe: observeStatus(file),
    logs: logsOf(file),
    ports: () => listKnownPorts(file),
    programs: new RegExp(`^(?:${[...file.programs, 'node-status', 'ask-http'].join('|').replaceAll('.', '\\.')})$`),
    waitUntilIdle: untilEnded('run-script', 180),
    respondsUnformed: true,
    formsCluster: forms,
  });
}

/** Lists the ports that the recipe names, followed by those ports of its databases that it does not name. */
function listKnownPorts({ ports, databases }: RecipeFile): readonly KnownPort[] {
  const fromDatabases = databases.flatMap(({ short, ports: databasePorts }) => {
    if (databasePorts === null) return [];
    if (databasePorts.clients === null || databasePorts.clients === databasePorts.peers)
      return [{ port: databasePorts.peers, name: short }];
    return [
      { port: databasePorts.peers, name: `${short} peers` },
      { port: databasePorts.clients, name: `${short} clients` },
    ];
  });
  const unnamed = fromDatabases.filter(
    ({ port }) => !ports.some((one) => one.port === port && one.transport === 'TCP'),
  );
  return [...ports, ...unnamed.map((one): KnownPort => ({ ...one, transport: 'TCP' }))];
}
