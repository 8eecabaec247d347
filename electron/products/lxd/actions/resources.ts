import { actionField, LabError } from '../../../../shared/errors.ts';
import type { Parameter } from '../../../../shared/model/request.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { client } from '../commands.ts';
import type { Dialect } from '../dialect.ts';
import { memberOn } from '../members.ts';
import { checkName, entityOf, isFree, membersOf, nameFrom, requireMembers, peerOf, undoneBy } from './facts.ts';

/** Something that is first defined on each member, and then created on all of them. */
interface Resource {
  readonly noun: 'storage pool' | 'network';
  readonly group: string;
  readonly verb: 'storage' | 'network';
  readonly id: string;
  /** Default name. It does not exist in a new lab. */
  readonly name: string;
  /** Settings of the action, besides the name. */
  readonly parameters: readonly Parameter[];
  /** Arguments after the name, also in the definitions. @throws LabError 'input/invalid' if the lab cannot have it */
  readonly type: (lab: Pick<ActionRequest, 'settings' | 'request'>) => readonly string[];
  /**
   * Settings that each member can have for itself: the keys of the product, by the keys of the action. They are only
   * allowed in the definitions.
   */
  readonly memberConfig: Readonly<Record<string, string>>;
  /** Settings that are not specific to a member. They are only allowed in the final command. */
  readonly config: readonly string[];
}

const pool: Resource = {
  noun: 'storage pool',
  group: 'Storage',
  verb: 'storage',
  id: 'storage-pool',
  name: 'data',
  parameters: [
    {
      key: 'driver',
      title: 'Driver',
      help: 'btrfs has a size and fast copies. It needs nodes that run instances.',
      type: 'choice',
      default: 'dir',
      choices: [
        { value: 'dir', title: 'dir' },
        { value: 'btrfs', title: 'btrfs' },
      ],
    },
    perMemberText('source', 'A folder or device of the node. Leave it empty for a new one.', '/srv/data'),
    perMemberText('size', 'Only for btrfs.', '1GiB'),
  ],
  type: poolDriver,
  memberConfig: { source: 'source', size: 'size' },
  config: [],
};

const network: Resource = {
  noun: 'network',
  group: 'Networks',
  verb: 'network',
  id: 'network',
  name: 'my-network',
  parameters: [
    perMemberText(
      'externalInterfaces',
      'Interfaces of the node without an address, which become ports of the bridge.',
      'eth2',
    ),
  ],
  type: () => [],
  memberConfig: { externalInterfaces: 'bridge.external_interfaces' },
  config: ['ipv6.address=none'],
};

/** A setting that can differ between members, see `perMember`. */
function perMemberText(key: string, help: string, example: string): Parameter {
  const title = key === 'externalInterfaces' ? 'bridge.external_interfaces' : key;
  const format = `One value for all members, or one for each, e.g. \`node-1=${example} node-2=${example}\`.`;
  return { key, title, help: `${help} ${format}`, type: 'text', default: '', max: 400 };
}

function poolDriver({ settings, request }: Pick<ActionRequest, 'settings' | 'request'>): readonly string[] {
  const driver = String(settings['driver'] ?? 'dir');
  if (driver === 'dir' && String(settings['size'] ?? '').trim() !== '')
    throw new LabError('input/invalid', 'A pool with the driver dir has no size of its own.', {
      field: 'settings.size',
      fix: 'Leave the size empty, or use btrfs.',
    });
  if (driver === 'btrfs' && request.settings['instances'] !== true)
    throw new LabError(
      'input/invalid',
      `${request.name} was deployed without "Run instances", so its nodes cannot mount btrfs.`,
      {
        field: 'settings.driver',
        fix: 'Use dir, or deploy a lab with "Run instances" (`--set instances=true`).',
      },
    );
  return [driver];
}

export const poolActions = (dialect: Dialect): readonly RecipeAction[] => actionsOf(dialect, pool);
export const networkActions = (dialect: Dialect): readonly RecipeAction[] => actionsOf(dialect, network);

function actionsOf(dialect: Dialect, what: Resource): readonly RecipeAction[] {
  const { noun, group, id } = what;
  const parameters: readonly Parameter[] = [
    { key: 'name', title: 'Name', help: '', type: 'text', default: what.name, max: 63, required: true },
  ];
  const info = { group, on: 'lab' as const, parameters: [...parameters, ...what.parameters] };
  return [
    {
      info: {
        ...info,
        id,
        title: `Create a ${noun}`,
        help: `Defines the ${noun} on every member, where it is pending, and then creates it on all of them.`,
      },
      check: checkName,
      plan: (lab) => create(dialect, what, lab, false),
    },
    {
      info: {
        ...info,
        id: `${id}-too-early`,
        title: `Create a ${noun} in the wrong order`,
        help: `Tries to create the ${noun} before the last member has defined it, and shows the error. Then does it in the right order.`,
      },
      check: checkName,
      plan: (lab) => create(dialect, what, lab, true),
    },
    {
      info: {
        ...info,
        parameters,
        id: `delete-${id}`,
        title: `Delete a ${noun}`,
        help: `Deletes the ${noun} on all members, also if it is pending. This fails if it is in use.`,
        loses: `The ${noun} on every member.`,
      },
      plan: (lab) => {
        requireMembers(lab, membersOf(lab), `A ${noun} is deleted on all members`);
        const peer = peerOf(lab);
        const name = nameFrom(lab, 'name');
        return [
          commandsStep('delete', `Delete ${name}`, [[client(dialect, peer, what.verb, 'delete', name)]]),
          commandsStep('list', `List the ${noun}s`, [[client(dialect, peer, what.verb, 'list')]]),
        ];
      },
    },
  ];
}

function create(dialect: Dialect, what: Resource, lab: ActionRequest, early: boolean): readonly Step[] {
  const peer = peerOf(lab);
  const name = nameFrom(lab, 'name');
  const members = membersOf(lab);
  if (early && members.length < 2)
    throw new LabError('input/invalid', 'With a single member, there is no wrong order.', {
      field: actionField,
      fix: 'Add a node.',
    });
  requireMembers(lab, members, `A ${what.noun} is created on all members`);
  const say = (...words: string[]): NodeCommand => client(dialect, peer, what.verb, ...words);
  const type = what.type(lab);
  const own = Object.entries(what.memberConfig).map(([key, config]) => [config, perMember(lab, key)] as const);
  const configOf = (member: string) =>
    own.flatMap(([key, valueOf]) => {
      const value = valueOf(member);
      return value === null ? [] : [`${key}=${value}`];
    });
  const define = (member: string) => say('create', '--target', member, name, ...type, ...configOf(member));
  const final = say('create', name, ...type, ...what.config);
  const there = entityOf(lab, what.noun, name);
  // In a retry, some members have already defined it. The undo must only remove what did not exist before.
  const pending = there?.pending === true;
  const undo = !pending && isFree(lab, what.noun, name) === true ? undoneBy([say('delete', name)]) : {};
  const isMissing = (member: string) => !pending || !there.on.some(({ node }) => memberOn(lab.view, node) === member);
  const first = (early ? members.slice(0, -1) : members).filter(isMissing);
  const last = early ? members.slice(-1).filter(isMissing) : [];
  return [
    ...(first.length === 0
      ? []
      : [commandsStep('define', `Define ${name} on ${first.join(', ')}`, [first.map(define)], undo)]),
    commandsStep('pending', `Show that ${name} is pending`, [[say('list'), say('show', name)]]),
    ...last.flatMap((member) => [
      commandsStep('refused', `Try to create ${name} without a definition on ${member}`, [
        [{ ...final, refused: true as const }],
      ]),
      commandsStep('define-last', `Define ${name} on ${member}, too`, [[define(member)]]),
    ]),
    commandsStep('create', `Create ${name} on all members`, [[final]]),
    commandsStep('list', `List the ${what.noun}s`, [[say('list')]]),
  ];
}

/**
 * A setting that can differ between members: one value for all, or e.g. `node-1=/srv/a node-2=/srv/b`. Returns the
 * value of a member, or null if it has none.
 * @throws LabError 'input/invalid' with field `settings.KEY`
 */
function perMember(lab: ActionRequest, key: string): (member: string) => string | null {
  const words = String(lab.settings[key] ?? '')
    .split(/\s+/)
    .filter((word) => word !== '');
  const members = membersOf(lab);
  const given = words.map((word) => /^([\w.-]+)=(.+)$/.exec(word));
  const [only] = words;
  if (words.length === 1 && given[0] === null) return () => only ?? null;
  const values = new Map<string, string>();
  for (const [index, match] of given.entries()) {
    const [, member = '', value = ''] = match ?? [];
    if (!members.includes(member) || values.has(member)) {
      const message =
        match === null
          ? `"${words[index] ?? ''}" does not name a member.`
          : values.has(member)
            ? `There are two values for ${member}.`
            : `There is no member ${member}.`;
      throw new LabError('input/invalid', message, {
        field: `settings.${key}`,
        fix: `Give one value for all, or one for each: ${members.map((name) => `${name}=…`).join(' ')}`,
      });
    }
    values.set(member, value);
  }
  return (member) => values.get(member) ?? null;
}
