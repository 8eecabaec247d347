import { actionField, LabError } from '../../../../shared/errors.ts';
import { usesVirtualMachines } from '../../../../shared/model/request.ts';
import type { EntityView } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import { getNodeHostAddress } from '../../postgres/server-state.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { storageMenuGroup, sizeParameter, objectNameParameter, readObjectName } from './parameters.ts';

/** As in openATTIC, DRBD's minor numbers start at 10, and each device uses the port 7700 plus its minor number. */
const firstMinor = 10;
const basePort = 7700;

const getResourceFile = (mirror: string) => `/etc/drbd.d/${mirror}.res`;
/** Returns the name of the logical volume that backs a mirror on one host. */
const getBackingVolume = (mirror: string, node: string) => `${mirror}-${node}`;

/**
 * Returns the lab's storage objects of one kind: `pool`, `volume` or `mirror`. An object's `on` lists its nodes, each
 * with the object's state there.
 */
const listEntities = (view: LabView | null, kind: string): readonly EntityView[] =>
  view?.entities?.entities.filter((candidate) => candidate.kind === kind) ?? [];

const findEntity = (view: LabView | null, kind: string, name: string): EntityView | undefined =>
  listEntities(view, kind).find((candidate) => candidate.name === name);

const hasDrbd = ({ view }: ActionRequest, node: string) =>
  view?.nodes.some(({ name, services }) => name === node && services.includes('drbd')) === true;

/**
 * The action that mirrors a new volume between two hosts with DRBD, the kernel's replicated block device. Each side of
 * the mirror is a backing volume in a storage pool on one host. The plan creates both volumes, starts DRBD on both
 * hosts, makes the first side the primary, and waits until the second side has all data.
 */
export const createMirrorAction: RecipeAction = {
  info: {
    id: 'create-mirror',
    title: 'Create a DRBD mirror',
    group: storageMenuGroup,
    on: 'lab',
    help: 'Creates a volume in pools on two hosts. DRBD copies every write from the first to the second. Needs virtual machines.',
    parameters: [
      { ...objectNameParameter('mirror', 'mirror1'), type: 'text', default: 'mirror1', max: 32 },
      {
        ...sizeParameter(32),
        type: 'integer',
        default: 32,
        min: 4,
        max: 1024,
        unit: 'MB',
        help: 'DRBD first copies all of it.',
      },
      { ...objectNameParameter('pool', 'pool1'), key: 'pool', title: 'Pool', help: 'Its host becomes the primary.' },
      { ...objectNameParameter('pool', 'pool2'), key: 'peer', title: 'Second pool', help: 'A pool on another host.' },
    ],
  },
  check: (actionRequest) => {
    for (const settingKey of ['name', 'pool', 'peer']) readObjectName(actionRequest, settingKey);
    if (usesVirtualMachines(actionRequest.request)) return;
    throw new LabError('input/invalid', 'DRBD needs virtual machines: containers use the kernel of your machine.', {
      field: actionField,
      fix: 'Deploy with `--on vm`',
    });
  },
  plan: (actionRequest) => {
    const mirror = readObjectName(actionRequest);
    const [primarySide, secondarySide] = [resolveSide(actionRequest, 'pool'), resolveSide(actionRequest, 'peer')];
    if (primarySide.node === secondarySide.node)
      throw new LabError('input/invalid', `Both pools are on ${primarySide.node}.`, {
        field: 'settings.peer',
        fix: 'Choose a pool on another host.',
      });
    const sides = [primarySide, secondarySide];
    const newObjectNames = [mirror, ...sides.map(({ node }) => getBackingVolume(mirror, node))];
    const conflictingEntity = ['mirror', 'volume']
      .flatMap((kind) => listEntities(actionRequest.view, kind))
      .find(({ name }) => newObjectNames.includes(name));
    if (conflictingEntity !== undefined)
      throw new LabError(
        'input/taken',
        `There is already a ${conflictingEntity.kind} named ${conflictingEntity.name}.`,
        {
          field: 'settings.name',
        },
      );
    const minor = findFreeMinor(actionRequest.view);
    const resourceConfig = [
      `resource ${mirror} {`,
      `  device /dev/drbd${minor};`,
      '  meta-disk internal;',
      ...sides.map(
        ({ node, pool }) =>
          `  floating ${getNodeHostAddress(actionRequest, node)}:${basePort + minor} { disk /dev/${pool}/${getBackingVolume(mirror, node)}; }`,
      ),
      '}',
    ].join('\n');
    return [
      ...sides.map(({ node, pool }) =>
        commandsStep(
          `volume:${node}`,
          `Create a volume on ${node}`,
          [
            [
              nodeCommand(
                node,
                'oaconfig',
                'volumes',
                'create',
                getBackingVolume(mirror, node),
                String(actionRequest.settings['megs']),
                pool,
              ),
            ],
          ],
          { undo: [deleteVolumeCommand(mirror, node)] },
        ),
      ),
      commandsStep(
        'up',
        'Start DRBD on both hosts',
        sides.map(({ node }) => [
          { ...nodeCommand(node, 'tee', getResourceFile(mirror)), stdin: [resourceConfig] },
          nodeCommand(node, 'drbdadm', 'create-md', '--force', mirror),
          nodeCommand(node, 'drbdadm', 'up', mirror),
        ]),
        { undo: sides.flatMap(({ node }) => takeDownCommands(mirror, node)) },
      ),
      commandsStep('primary', `Make ${primarySide.node} the primary`, [
        [nodeCommand(primarySide.node, 'drbdadm', 'primary', '--force', mirror)],
      ]),
      {
        kind: 'wait',
        id: 'sync',
        title: `Wait until ${secondarySide.node} has all data`,
        node: secondarySide.node,
        timeout: 300_000,
        unmet: (view) => {
          const mirrorEntity = findEntity(view, 'mirror', mirror);
          const isInSync =
            mirrorEntity?.state === 'Connected' && mirrorEntity.on.every(({ state }) => state?.endsWith('UpToDate'));
          return isInSync ? null : `${mirror}: ${mirrorEntity?.state ?? 'no status yet'}`;
        },
        exportedCommands: [nodeCommand(secondarySide.node, 'drbdsetup', 'wait-sync', String(minor))],
      },
    ];
  },
};

/** The action that removes a DRBD mirror from its hosts, with both backing volumes. */
export const deleteMirrorAction: RecipeAction = {
  info: {
    id: 'delete-mirror',
    title: 'Delete a DRBD mirror',
    group: storageMenuGroup,
    on: 'lab',
    help: 'Stops DRBD on both hosts, and deletes both volumes.',
    parameters: [objectNameParameter('mirror', 'mirror1')],
    loses: 'Everything in it.',
  },
  // Reading the name throws if it is invalid.
  check: (actionRequest) => void readObjectName(actionRequest),
  hasNothingToDo: ({ view }) => listEntities(view, 'mirror').length === 0,
  plan: (actionRequest) => {
    const mirror = readObjectName(actionRequest);
    const mirrorEntity = findEntity(actionRequest.view, 'mirror', mirror);
    if (mirrorEntity === undefined)
      throw new LabError('input/unknown', `There is no mirror "${mirror}".`, { field: 'settings.name' });
    // Take down the primary first. If the mirror is mounted, the primary refuses, and the secondary is then still
    // intact.
    const isPrimary = ({ state }: EntityView['on'][number]) => state?.startsWith('Primary') === true;
    const nodes = mirrorEntity.on
      .toSorted((a, b) => Number(isPrimary(b)) - Number(isPrimary(a)))
      .map(({ node }) => node);
    return [
      commandsStep('delete', `Delete ${mirror}`, [
        nodes.flatMap((node) => [...takeDownCommands(mirror, node), deleteVolumeCommand(mirror, node)]),
      ]),
    ];
  },
};

/** Builds the commands that stop DRBD for a mirror on one host, and delete its configuration. */
const takeDownCommands = (mirror: string, node: string) => [
  nodeCommand(node, 'drbdadm', 'down', mirror),
  nodeCommand(node, 'rm', getResourceFile(mirror)),
];

const deleteVolumeCommand = (mirror: string, node: string) =>
  nodeCommand(node, 'oaconfig', 'volumes', 'delete', getBackingVolume(mirror, node));

/**
 * Returns the pool that a setting names, and its node.
 * @throws LabError 'input/*' if the pool does not exist or DRBD cannot run there
 */
function resolveSide(
  actionRequest: ActionRequest,
  settingKey: string,
): { readonly pool: string; readonly node: string } {
  const pool = readObjectName(actionRequest, settingKey);
  const field = `settings.${settingKey}`;
  const node = findEntity(actionRequest.view, 'pool', pool)?.on[0]?.node;
  if (node === undefined)
    throw new LabError('input/unknown', `There is no pool "${pool}".`, {
      field,
      fix: 'Create a pool on each host first.',
    });
  if (hasDrbd(actionRequest, node)) return { pool, node };
  throw new LabError('input/invalid', `${node} does not respond, or its kernel has no DRBD.`, { field });
}

/**
 * Returns the lowest N for which no mirror has the device `/dev/drbdN`. A mirror lists its device among its `facts`.
 */
function findFreeMinor(view: LabView | null): number {
  const factValues = listEntities(view, 'mirror').flatMap(({ facts }) => facts.map(({ value }) => value));
  let minor = firstMinor;
  while (factValues.includes(`/dev/drbd${minor}`)) minor++;
  return minor;
}
