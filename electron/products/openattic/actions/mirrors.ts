import { actionField, LabError } from '../../../../shared/errors.ts';
import { hasMachines } from '../../../../shared/model/request.ts';
import type { EntityView } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { hostOf } from '../../postgres/server-state.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { group, megs, name, nameFrom } from './parameters.ts';

/** As in openATTIC: devices are numbered from 10, and each uses the port 7700 plus its number. */
const firstMinor = 10;
const firstPort = 7700;

const resourceFile = (mirror: string) => `/etc/drbd.d/${mirror}.res`;
/** The logical volume below a mirror on one host. */
const volumeOf = (mirror: string, node: string) => `${mirror}-${node}`;

const objects = (view: LabView | null, kind: string): readonly EntityView[] =>
  view?.entities?.entities.filter((one) => one.kind === kind) ?? [];

const hasDrbd = ({ view }: ActionRequest, node: string) =>
  view?.nodes.some((one) => one.name === node && one.services.includes('drbd')) === true;

/** Mirrors a new volume between two hosts with DRBD. */
export const createMirrorAction: RecipeAction = {
  info: {
    id: 'create-mirror',
    title: 'Create a DRBD mirror',
    group,
    on: 'lab',
    help: 'Creates a volume in pools on two hosts. DRBD copies every write from the first to the second. Needs virtual machines.',
    parameters: [
      { ...name('mirror', 'mirror1'), type: 'text', default: 'mirror1', max: 32 },
      {
        ...megs(32),
        type: 'integer',
        default: 32,
        min: 4,
        max: 1024,
        unit: 'MB',
        help: 'DRBD first copies all of it.',
      },
      { ...name('pool', 'pool1'), key: 'pool', title: 'Pool', help: 'Its host becomes the primary.' },
      { ...name('pool', 'pool2'), key: 'peer', title: 'Second pool', help: 'A pool on another host.' },
    ],
  },
  check: (asked) => {
    for (const key of ['name', 'pool', 'peer']) nameFrom(asked, key);
    if (hasMachines(asked.request)) return;
    throw new LabError('input/invalid', 'DRBD needs virtual machines: containers use the kernel of your machine.', {
      field: actionField,
      fix: 'Deploy with `--on vm`',
    });
  },
  plan: (asked) => {
    const mirror = nameFrom(asked);
    const [first, second] = [sideOf(asked, 'pool'), sideOf(asked, 'peer')];
    if (first.node === second.node)
      throw new LabError('input/invalid', `Both pools are on ${first.node}.`, {
        field: 'settings.peer',
        fix: 'Choose a pool on another host.',
      });
    const sides = [first, second];
    const names = [mirror, ...sides.map(({ node }) => volumeOf(mirror, node))];
    const taken = ['mirror', 'volume']
      .flatMap((kind) => objects(asked.view, kind))
      .find((one) => names.includes(one.name));
    if (taken !== undefined)
      throw new LabError('input/taken', `There is already a ${taken.kind} named ${taken.name}.`, {
        field: 'settings.name',
      });
    const minor = freeMinor(asked.view);
    const resource = [
      `resource ${mirror} {`,
      `  device /dev/drbd${minor};`,
      '  meta-disk internal;',
      ...sides.map(
        ({ node, pool }) =>
          `  floating ${hostOf(asked, node)}:${firstPort + minor} { disk /dev/${pool}/${volumeOf(mirror, node)}; }`,
      ),
      '}',
    ].join('\n');
    return [
      ...sides.map(({ node, pool }) =>
        commandsStep(
          `volume:${node}`,
          `Create a volume on ${node}`,
          [[on(node, 'oaconfig', 'volumes', 'create', volumeOf(mirror, node), String(asked.settings['megs']), pool)]],
          { undo: [deleteVolume(mirror, node)] },
        ),
      ),
      commandsStep(
        'up',
        'Start DRBD on both hosts',
        sides.map(({ node }) => [
          { ...on(node, 'tee', resourceFile(mirror)), stdin: [resource] },
          on(node, 'drbdadm', 'create-md', '--force', mirror),
          on(node, 'drbdadm', 'up', mirror),
        ]),
        { undo: sides.flatMap(({ node }) => takeDown(mirror, node)) },
      ),
      commandsStep('primary', `Make ${first.node} the primary`, [
        [on(first.node, 'drbdadm', 'primary', '--force', mirror)],
      ]),
      {
        kind: 'wait',
        id: 'sync',
        title: `Wait until ${second.node} has all data`,
        node: second.node,
        timeout: 300_000,
        unmet: (view) => {
          const seen = objects(view, 'mirror').find((one) => one.name === mirror);
          const isCopied = seen?.state === 'Connected' && seen.on.every(({ state }) => state?.endsWith('UpToDate'));
          return isCopied ? null : `${mirror}: ${seen?.state ?? 'no status yet'}`;
        },
        script: [on(second.node, 'drbdsetup', 'wait-sync', String(minor))],
      },
    ];
  },
};

/** Removes a mirror from its hosts, with both volumes. */
export const deleteMirrorAction: RecipeAction = {
  info: {
    id: 'delete-mirror',
    title: 'Delete a DRBD mirror',
    group,
    on: 'lab',
    help: 'Stops DRBD on both hosts, and deletes both volumes.',
    parameters: [name('mirror', 'mirror1')],
    loses: 'Everything in it.',
  },
  check: (asked) => void nameFrom(asked),
  hasNothingToDo: ({ view }) => objects(view, 'mirror').length === 0,
  plan: (asked) => {
    const mirror = nameFrom(asked);
    const found = objects(asked.view, 'mirror').find((one) => one.name === mirror);
    if (found === undefined)
      throw new LabError('input/unknown', `There is no mirror "${mirror}".`, { field: 'settings.name' });
    // The primary refuses while the mirror is mounted. It comes first, so that the copy is still there then.
    const isPrimary = ({ state }: EntityView['on'][number]) => Number(state?.startsWith('Primary') === true);
    const nodes = found.on.toSorted((a, b) => isPrimary(b) - isPrimary(a)).map(({ node }) => node);
    return [
      commandsStep('delete', `Delete ${mirror}`, [
        nodes.flatMap((node) => [...takeDown(mirror, node), deleteVolume(mirror, node)]),
      ]),
    ];
  },
};

const takeDown = (mirror: string, node: string) => [
  on(node, 'drbdadm', 'down', mirror),
  on(node, 'rm', resourceFile(mirror)),
];

const deleteVolume = (mirror: string, node: string) =>
  on(node, 'oaconfig', 'volumes', 'delete', volumeOf(mirror, node));

/** The pool in a setting, and its node. @throws LabError 'input/*' if DRBD cannot run there */
function sideOf(asked: ActionRequest, key: string): { readonly pool: string; readonly node: string } {
  const pool = nameFrom(asked, key);
  const field = `settings.${key}`;
  const node = objects(asked.view, 'pool').find((one) => one.name === pool)?.on[0]?.node;
  if (node === undefined)
    throw new LabError('input/unknown', `There is no pool "${pool}".`, {
      field,
      fix: 'Create a pool on each host first.',
    });
  if (hasDrbd(asked, node)) return { pool, node };
  throw new LabError('input/invalid', `${node} does not respond, or its kernel has no DRBD.`, { field });
}

function freeMinor(view: LabView | null): number {
  const used = objects(view, 'mirror').flatMap(({ facts }) => facts.map(({ value }) => value));
  let minor = firstMinor;
  while (used.includes(`/dev/drbd${minor}`)) minor++;
  return minor;
}
