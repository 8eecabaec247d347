import { actionField, LabError } from '../../../../shared/errors.ts';
import type { Parameter } from '../../../../shared/model/request.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { lxdClientCommand } from '../commands.ts';
import type { LxdDialect } from '../dialect.ts';
import { getMemberName } from '../members.ts';
import {
  checkNameSetting,
  findLxdEntity,
  checkNameIsFree,
  listLxdMemberNames,
  readNameSetting,
  requireReachableMembers,
  chooseCommandNode,
  withUndoCommands,
} from './action-helpers.ts';

/**
 * Describes storage pools or networks, which an LXD cluster creates in two phases: they are first defined on each
 * member (`create --target`), where they are pending, and then created on all members by a final `create`.
 */
interface ResourceKind {
  readonly noun: 'storage pool' | 'network';
  readonly group: string;
  readonly subcommand: 'storage' | 'network';
  /** The ids of the other actions are derived from this one. */
  readonly createActionId: string;
  /** A name that is not in use in a new lab. */
  readonly defaultName: string;
  /** The action's parameters other than the name. */
  readonly extraParameters: readonly Parameter[];
  /**
   * Returns the arguments that give the resource's type, e.g. a pool's driver. They follow the name, both in the
   * definitions and in the final command.
   * @throws LabError 'input/invalid' if the lab does not support the chosen type
   */
  readonly getTypeArgs: (actionRequest: Pick<ActionRequest, 'settings' | 'request'>) => readonly string[];
  /**
   * Maps each parameter that can differ between members to LXD's config key. LXD only allows these keys in the
   * definitions.
   */
  readonly memberConfigKeyByParameter: Readonly<Record<string, string>>;
  /** The `key=value` arguments that apply to all members. LXD only allows them in the final command. */
  readonly clusterWideConfigArgs: readonly string[];
}

const poolKind: ResourceKind = {
  noun: 'storage pool',
  group: 'Storage',
  subcommand: 'storage',
  createActionId: 'storage-pool',
  defaultName: 'data',
  extraParameters: [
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
    declarePerMemberParameter('source', 'A folder or device of the node. Leave it empty for a new one.', '/srv/data'),
    declarePerMemberParameter('size', 'Only for btrfs.', '1GiB'),
  ],
  getTypeArgs: getPoolTypeArgs,
  memberConfigKeyByParameter: { source: 'source', size: 'size' },
  clusterWideConfigArgs: [],
};

const networkKind: ResourceKind = {
  noun: 'network',
  group: 'Networks',
  subcommand: 'network',
  createActionId: 'network',
  defaultName: 'my-network',
  extraParameters: [
    declarePerMemberParameter(
      'externalInterfaces',
      'Interfaces of the node without an address, which become ports of the bridge.',
      'eth2',
    ),
  ],
  getTypeArgs: () => [],
  memberConfigKeyByParameter: { externalInterfaces: 'bridge.external_interfaces' },
  clusterWideConfigArgs: ['ipv6.address=none'],
};

/** Declares a text parameter that can differ between members, see `readPerMemberSetting`. */
function declarePerMemberParameter(key: string, help: string, example: string): Parameter {
  // The title is LXD's config key, which only differs from the parameter's key in this case.
  const title = key === 'externalInterfaces' ? 'bridge.external_interfaces' : key;
  const format = `One value for all members, or one for each, e.g. \`node-1=${example} node-2=${example}\`.`;
  return { key, title, help: `${help} ${format}`, type: 'text', default: '', max: 400 };
}

/** Returns the chosen driver as the only type argument of a pool, after checking that it fits the other settings. */
function getPoolTypeArgs({ settings, request }: Pick<ActionRequest, 'settings' | 'request'>): readonly string[] {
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

/** Returns the actions that create and delete storage pools. */
export const poolActions = (dialect: LxdDialect): readonly RecipeAction[] => buildResourceActions(dialect, poolKind);
/** Returns the actions that create and delete networks. */
export const networkActions = (dialect: LxdDialect): readonly RecipeAction[] =>
  buildResourceActions(dialect, networkKind);

/**
 * Returns three actions for a kind of resource: to create one, to create one in the wrong order as a lesson, and to
 * delete one.
 */
function buildResourceActions(dialect: LxdDialect, resource: ResourceKind): readonly RecipeAction[] {
  const { noun, group, createActionId } = resource;
  const nameParameters: readonly Parameter[] = [
    { key: 'name', title: 'Name', help: '', type: 'text', default: resource.defaultName, max: 63, required: true },
  ];
  const sharedInfo = { group, on: 'lab' as const, parameters: [...nameParameters, ...resource.extraParameters] };
  return [
    {
      info: {
        ...sharedInfo,
        id: createActionId,
        title: `Create a ${noun}`,
        help: `Defines the ${noun} on every member, where it is pending, and then creates it on all of them.`,
      },
      check: checkNameSetting,
      plan: (actionRequest) => planCreation(dialect, resource, actionRequest, { inWrongOrder: false }),
    },
    {
      info: {
        ...sharedInfo,
        id: `${createActionId}-too-early`,
        title: `Create a ${noun} in the wrong order`,
        help: `Tries to create the ${noun} before the last member has defined it, and shows the error. Then does it in the right order.`,
      },
      check: checkNameSetting,
      plan: (actionRequest) => planCreation(dialect, resource, actionRequest, { inWrongOrder: true }),
    },
    {
      info: {
        ...sharedInfo,
        parameters: nameParameters,
        id: `delete-${createActionId}`,
        title: `Delete a ${noun}`,
        help: `Deletes the ${noun} on all members, even if it is pending. This fails if it is in use.`,
        loses: `The ${noun} on every member.`,
      },
      plan: (actionRequest) => {
        requireReachableMembers(
          actionRequest,
          listLxdMemberNames(actionRequest),
          `A ${noun} is deleted on all members`,
        );
        const commandNode = chooseCommandNode(actionRequest);
        const name = readNameSetting(actionRequest, 'name');
        return [
          commandsStep('delete', `Delete ${name}`, [
            [lxdClientCommand(dialect, commandNode, resource.subcommand, 'delete', name)],
          ]),
          commandsStep('list', `List the ${noun}s`, [
            [lxdClientCommand(dialect, commandNode, resource.subcommand, 'list')],
          ]),
        ];
      },
    },
  ];
}

/**
 * Plans the definition on each member and the final creation. With `inWrongOrder`, it first tries the final command
 * before the last member has its definition, to show the error.
 */
function planCreation(
  dialect: LxdDialect,
  resource: ResourceKind,
  actionRequest: ActionRequest,
  { inWrongOrder }: { readonly inWrongOrder: boolean },
): readonly Step[] {
  const commandNode = chooseCommandNode(actionRequest);
  const name = readNameSetting(actionRequest, 'name');
  const members = listLxdMemberNames(actionRequest);
  if (inWrongOrder && members.length < 2)
    throw new LabError('input/invalid', 'With a single member, there is no wrong order.', {
      field: actionField,
      fix: 'Add a node.',
    });
  requireReachableMembers(actionRequest, members, `A ${resource.noun} is created on all members`);
  const clientCommand = (...args: string[]): NodeCommand =>
    lxdClientCommand(dialect, commandNode, resource.subcommand, ...args);
  const typeArgs = resource.getTypeArgs(actionRequest);
  const getMemberConfigArgs = readMemberConfigArgs(resource, actionRequest);
  const buildDefineCommand = (member: string) =>
    clientCommand('create', '--target', member, name, ...typeArgs, ...getMemberConfigArgs(member));
  const finalCommand = clientCommand('create', name, ...typeArgs, ...resource.clusterWideConfigArgs);

  const { definedMembers, isKnownToBeNew } = checkExistingResource(resource, actionRequest, name);
  // A rollback may only delete a resource that this action has certainly created.
  const undoOptions = isKnownToBeNew ? withUndoCommands([clientCommand('delete', name)]) : {};
  const lacksDefinition = (member: string) => !definedMembers.includes(member);
  // In the wrong order, the last member gets its definition late: after the final command has failed once.
  const membersDefinedFirst = (inWrongOrder ? members.slice(0, -1) : members).filter(lacksDefinition);
  const membersDefinedLate = inWrongOrder ? members.slice(-1).filter(lacksDefinition) : [];
  return [
    ...(membersDefinedFirst.length === 0
      ? []
      : [
          commandsStep(
            'define',
            `Define ${name} on ${membersDefinedFirst.join(', ')}`,
            [membersDefinedFirst.map(buildDefineCommand)],
            undoOptions,
          ),
        ]),
    commandsStep('pending', `Show that ${name} is pending`, [[clientCommand('list'), clientCommand('show', name)]]),
    ...membersDefinedLate.flatMap((member) => [
      commandsStep('refused', `Try to create ${name} without a definition on ${member}`, [
        [{ ...finalCommand, expectsFailure: true as const }],
      ]),
      commandsStep('define-last', `Define ${name} on ${member}, too`, [[buildDefineCommand(member)]]),
    ]),
    commandsStep('create', `Create ${name} on all members`, [[finalCommand]]),
    commandsStep('list', `List the ${resource.noun}s`, [[clientCommand('list')]]),
  ];
}

/**
 * Finds out what already exists under this name. An earlier attempt that failed can leave the resource pending, i.e.
 * defined on some members, and the creation then continues from there.
 * @returns the members that have a definition, and `isKnownToBeNew`, which is false for a pending resource and while
 *   the lab's resources have not been observed
 * @throws LabError 'input/taken' if the resource exists and is not pending
 */
function checkExistingResource(
  { noun }: ResourceKind,
  actionRequest: ActionRequest,
  name: string,
): { readonly definedMembers: readonly string[]; readonly isKnownToBeNew: boolean } {
  const existing = findLxdEntity(actionRequest, noun, name);
  if (existing?.pending !== true)
    return { definedMembers: [], isKnownToBeNew: checkNameIsFree(actionRequest, noun, name) === true };
  const definedMembers = existing.on.map(({ node }) => getMemberName(actionRequest.view, node));
  return { definedMembers, isKnownToBeNew: false };
}

/**
 * Parses all settings that can differ between members. Returns a function that gives the `key=value` arguments for one
 * member's definition, e.g. `source=/srv/a`.
 */
function readMemberConfigArgs(
  { memberConfigKeyByParameter }: ResourceKind,
  actionRequest: ActionRequest,
): (member: string) => readonly string[] {
  const perMemberSettings = Object.entries(memberConfigKeyByParameter).map(
    ([parameterKey, configKey]) => [configKey, readPerMemberSetting(actionRequest, parameterKey)] as const,
  );
  return (member) =>
    perMemberSettings.flatMap(([configKey, getValue]) => {
      const value = getValue(member);
      return value === null ? [] : [`${configKey}=${value}`];
    });
}

/**
 * Parses a setting that can differ between members: one value for all, or e.g. `node-1=/srv/a node-2=/srv/b`. Returns a
 * function that gives the value for a member, or null if it has none.
 * @throws LabError 'input/invalid' with field `settings.KEY`
 */
function readPerMemberSetting(actionRequest: ActionRequest, key: string): (member: string) => string | null {
  const entries = String(actionRequest.settings[key] ?? '')
    .split(/\s+/)
    .filter((entry) => entry !== '');
  const members = listLxdMemberNames(actionRequest);
  const matches = entries.map((entry) => /^([\w.-]+)=(.+)$/.exec(entry));
  const [firstEntry] = entries;
  const isOneValueForAll = entries.length === 1 && matches[0] === null;
  if (isOneValueForAll) return () => firstEntry ?? null;
  const valueByMember = new Map<string, string>();
  for (const [index, match] of matches.entries()) {
    const [, member = '', value = ''] = match ?? [];
    const isDuplicate = valueByMember.has(member);
    if (!members.includes(member) || isDuplicate) {
      let message = `There is no member ${member}.`;
      if (match === null) message = `"${entries[index] ?? ''}" does not name a member.`;
      else if (isDuplicate) message = `There are two values for ${member}.`;
      throw new LabError('input/invalid', message, {
        field: `settings.${key}`,
        fix: `Give one value for all, or one for each: ${members.map((name) => `${name}=…`).join(' ')}`,
      });
    }
    valueByMember.set(member, value);
  }
  return (member) => valueByMember.get(member) ?? null;
}
