import type { LogicalSwitch } from '../../../shared/network/network.ts';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { getNorthboundRow, type IndexedNetwork, type NetworkObject } from './objects.ts';

type OptionalRecipe = Pick<RecipeCard, 'console'> | undefined;

/**
 * Returns the prefix of OVN's programs in a recipe's nodes, e.g. `microovn.`. It is taken from the recipe's example
 * commands.
 */
const getProgramPrefix = (recipe: OptionalRecipe): string =>
  /^(\S*)ovn-nbctl /m.exec(recipe?.console.join('\n') ?? '')?.[1] ?? '';

/** Formats the command that creates a first logical switch, which is suggested for an empty network. */
export const formatFirstSwitchCommand = (recipe: OptionalRecipe): string =>
  `${getProgramPrefix(recipe)}ovn-nbctl ls-add ls0`;

/** A name with control characters cannot be typed, because a terminal acts on them even between quotes. */
const canBeTyped = (name: string) => !/\p{C}/u.test(name);

/** Whether a name can be passed as an argument. With a leading hyphen, it would be read as an option. */
const isUsableAsArgument = (name: string) => name !== '' && !name.startsWith('-') && canBeTyped(name);

/**
 * Returns the argument by which `ovn-nbctl` finds an object: its name, or its UUID if the name is ambiguous or unusable
 * as an argument.
 */
export function getNbctlReference(network: IndexedNetwork, object: NetworkObject): string {
  const { id, name } = getNorthboundRow(object);
  const isNameShared = [...network.objects].some(
    ([otherId, other]) => otherId !== id && getNorthboundRow(other).name === name,
  );
  return isUsableAsArgument(name) && !isNameShared ? name : id;
}

/**
 * Lists the commands that print what the side panel shows about an object of OVN's logical network, quoted for a shell
 * (ovn-nbctl(8), ovn-sbctl(8), OVN 25.03).
 * For a port, they print its Northbound row and its Southbound binding. For a switch or router, they print an overview,
 * each table that has rows (such as ACLs or routes), and the logical flows.
 */
export function listInspectCommands(
  network: IndexedNetwork,
  object: NetworkObject,
  recipe: OptionalRecipe,
): readonly string[] {
  const nameOrUuid = getNbctlReference(network, object);
  const nbctl = (...args: string[]) => formatShellLine([`${getProgramPrefix(recipe)}ovn-nbctl`, ...args]);
  const sbctl = (...args: string[]) => formatShellLine([`${getProgramPrefix(recipe)}ovn-sbctl`, ...args]);
  const commandIfHasRows = (rows: readonly unknown[], ...args: string[]) =>
    rows.length === 0 ? [] : [nbctl(...args, nameOrUuid)];
  const bindingCommandIfTypable = (name: string) =>
    canBeTyped(name) ? [sbctl('find', 'Port_Binding', `logical_port=${quoteOvsdbString(name)}`)] : [];
  // The object is a port if `port` is set, and otherwise the switch or router itself.
  const { kind, owner: switchOrRouter, port } = object;

  if (kind === 'switch' && port !== null)
    return [nbctl('list', 'Logical_Switch_Port', nameOrUuid), ...bindingCommandIfTypable(port.name)];
  // OVN binds a gateway port under the name `cr-PORT` (chassis redirect).
  if (kind === 'router' && port !== null)
    return [
      nbctl('list', 'Logical_Router_Port', nameOrUuid),
      ...bindingCommandIfTypable(port.gateways.length > 0 ? `cr-${port.name}` : port.name),
    ];
  const tableCommands =
    kind === 'switch'
      ? [
          ...listAclArguments(network, switchOrRouter, nameOrUuid).map((args) => nbctl(...args)),
          ...commandIfHasRows(switchOrRouter.loadBalancers, 'ls-lb-list'),
        ]
      : [
          ...commandIfHasRows(
            switchOrRouter.routes.filter((route) => route.kind === 'static'),
            'lr-route-list',
          ),
          ...commandIfHasRows(switchOrRouter.policies, 'lr-policy-list'),
          ...commandIfHasRows(switchOrRouter.nat, 'lr-nat-list'),
          ...commandIfHasRows(switchOrRouter.loadBalancers, 'lr-lb-list'),
        ];
  return [nbctl('show', nameOrUuid), ...tableCommands, sbctl('lflow-list', nameOrUuid)];
}

/**
 * Lists the `ovn-nbctl` arguments that print a switch's ACLs. Its own ACLs and those of each port group need separate
 * commands.
 * @param nameOrUuid the switch's name or UUID
 */
function listAclArguments(
  { portGroups }: IndexedNetwork,
  { acls, ports }: LogicalSwitch,
  nameOrUuid: string,
): readonly string[][] {
  const portNames = new Set(ports.map(({ name }) => name));
  const groups = portGroups.filter((group) => group.acls.length > 0 && group.ports.some((name) => portNames.has(name)));
  // The switch's `acls` also include those that apply through its port groups.
  const hasOwnAcls = acls.some((id) => !groups.some((group) => group.acls.includes(id)));
  return [
    ...(hasOwnAcls ? [['--type=switch', 'acl-list', nameOrUuid]] : []),
    ...groups.map(({ id, name }) => ['--type=port-group', 'acl-list', isUsableAsArgument(name) ? name : id]),
  ];
}

/**
 * Quotes a string as an OVSDB value. Only simple identifiers can stay bare, and others need JSON quotes (ovs-vsctl(8),
 * "Database Values").
 */
const quoteOvsdbString = (text: string) =>
  /^[A-Za-z_][\w.-]*$/.test(text) && !/^(true|false)$/.test(text) ? text : JSON.stringify(text);
