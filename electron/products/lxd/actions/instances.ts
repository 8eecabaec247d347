import { actionField, LabError } from '../../../../shared/errors.ts';
import type { Parameter } from '../../../../shared/model/request.ts';
import { findRole } from '../../../../shared/model/role-words.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { lxdClientCommand } from '../commands.ts';
import type { LxdDialect } from '../dialect.ts';
import { getMemberName } from '../members.ts';
import {
  checkNameSetting,
  checkNameIsFree,
  readNameSetting,
  chooseCommandNode,
  withUndoCommands,
} from './action-helpers.ts';
import { resolveNodeSetting } from '../../../core/recipes/resolve-node-setting.ts';

/** The small instance image (busybox, 1 MB) that ships inside the node image, and its alias in LXD. */
const tinyImage = { file: '/usr/local/share/quorate/tiny.tar.gz', alias: 'tiny' } as const;

const requiredText = { type: 'text', max: 200, required: true } as const;
const nameParameter: Parameter = {
  ...requiredText,
  key: 'name',
  title: 'Name',
  help: 'Name of the instance.',
  default: 'c1',
};
const targetParameter: Parameter = {
  key: 'target',
  title: 'Member',
  type: 'text',
  default: '',
  max: 63,
  help: 'The member that should run the instance, e.g. node-2. Leave it empty to let the cluster choose the one with the fewest instances.',
};
const group = 'Instances';

/** Whether the cluster is known to have no instances. False while they have not been observed. */
const hasNoInstance = ({ view }: ActionRequest): boolean =>
  view?.entities?.answers === true && view.entities.entities.every(({ kind }) => kind !== 'instance');

/**
 * Returns the actions that create, use, stop and delete the instances of an LXD or Incus cluster. They work from any
 * member.
 */
export function instanceActions(dialect: LxdDialect): readonly RecipeAction[] {
  const clientCommand = (node: string, ...args: readonly string[]) => lxdClientCommand(dialect, node, ...args);
  const listStep = (commandNode: string) =>
    commandsStep('list', 'List the instances of all members', [[clientCommand(commandNode, 'list')]]);
  return [
    {
      info: {
        id: 'launch',
        title: 'Launch an instance',
        help: 'Starts a small container (busybox, 1 MB) and shows which member runs it.',
        group,
        on: 'lab',
        parameters: [nameParameter, targetParameter],
      },
      check: (lab) => {
        assertCanRunInstances(lab);
        checkNameSetting(lab);
      },
      plan: (lab) => planInstanceCreation(dialect, lab, 'launch'),
    },
    {
      info: {
        id: 'create-instance',
        title: 'Create an instance without starting it',
        help: 'Creates a stopped container. This also works in labs that cannot run instances.',
        group,
        on: 'lab',
        parameters: [nameParameter, targetParameter],
      },
      check: checkNameSetting,
      plan: (lab) => planInstanceCreation(dialect, lab, 'init'),
    },
    nodeAction({
      info: {
        id: 'list-instances',
        title: 'List the instances',
        help: 'Shows the instances of the whole cluster, with the member that has each of them.',
        group,
        parameters: [],
      },
      plan: (lab) => [listStep(lab.node)],
    }),
    nodeAction({
      info: {
        id: 'exec',
        title: 'Run a command in an instance',
        help: 'Runs the command from this node, whichever member has the instance.',
        group,
        parameters: [
          nameParameter,
          {
            ...requiredText,
            key: 'command',
            title: 'Command',
            help: 'The command and its arguments. There is no shell, so `|` or `>` do not work.',
            default: 'ls /',
          },
        ],
      },
      hasNothingToDo: hasNoInstance,
      plan: (lab) => {
        const command = String(lab.settings.command ?? '').trim();
        const args = [readNameSetting(lab, 'name'), '--', ...command.split(/\s+/)];
        return [commandsStep('exec', `Run the command from ${lab.node}`, [[clientCommand(lab.node, 'exec', ...args)]])];
      },
    }),
    nodeAction({
      info: {
        id: 'pull-file',
        title: 'Pull a file from an instance',
        help: 'Prints a file of an instance from this node. This also works for stopped instances.',
        group,
        parameters: [
          nameParameter,
          {
            ...requiredText,
            key: 'path',
            title: 'Path',
            help: 'Absolute path in the instance.',
            default: '/etc/hosts',
          },
        ],
      },
      hasNothingToDo: hasNoInstance,
      plan: (lab) => {
        const path = String(lab.settings.path ?? '')
          .trim()
          .replace(/^\/*/, '/');
        const sourcePath = `${readNameSetting(lab, 'name')}${path}`;
        return [
          commandsStep('pull', `Pull ${path} to ${lab.node}`, [
            [clientCommand(lab.node, 'file', 'pull', sourcePath, '-')],
          ]),
        ];
      },
    }),
    {
      info: {
        id: 'stop-instance',
        title: 'Stop an instance',
        help: 'Stops an instance, whichever member runs it.',
        group,
        on: 'lab',
        parameters: [
          nameParameter,
          {
            key: 'force',
            title: 'By force',
            help: 'Stops it immediately, without a clean shutdown.',
            type: 'boolean',
            default: false,
          },
        ],
      },
      hasNothingToDo: hasNoInstance,
      plan: (lab) => {
        const commandNode = chooseCommandNode(lab);
        const forceArgs = lab.settings.force === true ? ['--force'] : [];
        return [
          commandsStep('stop', `Stop ${readNameSetting(lab, 'name')}`, [
            [clientCommand(commandNode, 'stop', readNameSetting(lab, 'name'), ...forceArgs)],
          ]),
          listStep(commandNode),
        ];
      },
    },
    {
      info: {
        id: 'delete-instance',
        title: 'Delete an instance',
        help: 'Deletes a stopped instance, whichever member has it.',
        group,
        on: 'lab',
        parameters: [nameParameter],
        loses: 'The instance with its files.',
      },
      hasNothingToDo: hasNoInstance,
      plan: (lab) => {
        const commandNode = chooseCommandNode(lab);
        return [
          commandsStep('delete', `Delete ${readNameSetting(lab, 'name')}`, [
            [clientCommand(commandNode, 'delete', readNameSetting(lab, 'name'))],
          ]),
          listStep(commandNode),
        ];
      },
    },
  ];
}

/**
 * Returns the member that the setting `target` names, by its name, its node or its role (e.g. `leader`). A member's
 * name takes precedence over a role, because members of a cluster that was formed by hand can have any name.
 */
function resolveTargetMember(lab: ActionRequest): string {
  const targetName = readNameSetting(lab, 'target');
  const isRole =
    findRole(targetName, lab.view?.databases) !== undefined &&
    !lab.view?.members.some(({ name }) => name === targetName);
  return getMemberName(lab.view, isRole ? resolveNodeSetting(lab, 'target') : targetName);
}

/** Plans the creation of an instance: `launch` also starts it, `init` does not. */
function planInstanceCreation(dialect: LxdDialect, lab: ActionRequest, verb: 'launch' | 'init'): readonly Step[] {
  const commandNode = chooseCommandNode(lab);
  const instance = readNameSetting(lab, 'name');
  const targetArgs = String(lab.settings.target ?? '').trim() === '' ? [] : ['--target', resolveTargetMember(lab)];
  const undo =
    checkNameIsFree(lab, 'instance', instance) === true
      ? withUndoCommands([lxdClientCommand(dialect, commandNode, 'delete', '--force', instance)])
      : {};
  return [
    commandsStep('image', 'Import the image', [[importTiny(dialect, commandNode)]]),
    commandsStep(
      verb,
      `${verb === 'launch' ? 'Launch' : 'Create'} ${instance}`,
      [[lxdClientCommand(dialect, commandNode, verb, '-q', tinyImage.alias, instance, ...targetArgs)]],
      undo,
    ),
    commandsStep('list', 'List the instances of all members', [[lxdClientCommand(dialect, commandNode, 'list')]]),
  ];
}

/** Builds the command that imports the busybox image unless it exists, because a second import would fail. */
function importTiny({ client: program }: LxdDialect, commandNode: string): NodeCommand {
  const { file, alias } = tinyImage;
  const script = `${program} image show ${alias} >/dev/null 2>&1 || ${program} image import -q ${file} --alias ${alias}`;
  return on(commandNode, 'sh', '-c', script);
}

/** @throws LabError 'input/invalid' if the lab was deployed without the privileges to run instances */
function assertCanRunInstances({ request }: Pick<ActionRequest, 'request'>): void {
  if (request.settings.instances === true) return;
  throw new LabError(
    'input/invalid',
    `${request.name} was deployed without "Run instances", so its nodes cannot start any.`,
    {
      field: actionField,
      fix: 'Deploy a lab with "Run instances" (`--set instances=true`), or create the instance without starting it.',
    },
  );
}
