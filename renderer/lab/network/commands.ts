import type { LogicalSwitch } from '../../../shared/network/network.ts';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { getNorthboundRow, type IndexedNetwork, type NetworkObject } from './objects.ts';

type Recipe = Pick<RecipeCard, 'console'> | undefined;

/** Returns the prefix of OVN's programs in a recipe's nodes, e.g. `microovn.`, taken from its console commands. */
const getProgramPrefix = (recipe: Recipe): string =>
  /^(\S*)ovn-nbctl /m.exec(recipe?.console.join('\n') ?? '')?.[1] ?? '';

/** Formats the command that creates a first logical switch, which is suggested for an empty network. */
export const formatFirstSwitchCommand = (recipe: Recipe): string => `${getProgramPrefix(recipe)}ovn-nbctl ls-add ls0`;

/** Rejects names with control characters, because a terminal acts on those even between quotes. */
const canBeTyped = (name: string) => !/\p{C}/u.test(name);

/** Whether a name can be passed as an argument. With a leading hyphen, it would be read as an option. */
const isUsableAsArgument = (name: string) => name !== '' && !name.startsWith('-') && canBeTyped(name);

/**
 * Returns the argument by which `ovn-nbctl` finds an object: its name, or its UUID if the name is ambiguous or would be
 * read as an option.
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
export function listInspectCommands(network: IndexedNetwork, object: NetworkObject, recipe: Recipe): readonly string[] {
  const reference = getNbctlReference(network, object);
  const nb = (...args: string[]) => formatShellLine([`${getProgramPrefix(recipe)}ovn-nbctl`, ...args]);
  const sb = (...args: string[]) => formatShellLine([`${getProgramPrefix(recipe)}ovn-sbctl`, ...args]);
  // Each of these two helpers returns one command, or none if the command does not apply.
  const listIfAny = (rows: readonly unknown[], ...args: string[]) =>
    rows.length === 0 ? [] : [nb(...args, reference)];
  const listBindingCommand = (name: string) =>
    canBeTyped(name) ? [sb('find', 'Port_Binding', `logical_port=${ovsdbString(name)}`)] : [];
  // `owner` is the switch or router. `port` is null if the object is the owner itself, rather than one of its ports.
  const { kind, owner, port } = object;

  if (kind === 'switch' && port !== null)
    return [nb('list', 'Logical_Switch_Port', reference), ...listBindingCommand(port.name)];
  // OVN binds a gateway port under the name `cr-PORT` (chassis redirect).
  if (kind === 'router' && port !== null)
    return [
      nb('list', 'Logical_Router_Port', reference),
      ...listBindingCommand(port.gateways.length > 0 ? `cr-${port.name}` : port.name),
    ];
  const tableCommands =
    kind === 'switch'
      ? [
          ...listAclArguments(network, owner, reference).map((args) => nb(...args)),
          ...listIfAny(owner.loadBalancers, 'ls-lb-list'),
        ]
      : [
          ...listIfAny(
            owner.routes.filter((route) => route.kind === 'static'),
            'lr-route-list',
          ),
          ...listIfAny(owner.policies, 'lr-policy-list'),
          ...listIfAny(owner.nat, 'lr-nat-list'),
          ...listIfAny(owner.loadBalancers, 'lr-lb-list'),
        ];
  return [nb('show', reference), ...tableCommands, sb('lflow-list', reference)];
}

/**
 * Lists the `ovn-nbctl` arguments that print a switch's ACLs. Its own ACLs and those of each port group need separate
 * commands.
 * @param reference the switch's name or UUID
 */
function listAclArguments(
  { portGroups }: IndexedNetwork,
  { acls, ports }: LogicalSwitch,
  reference: string,
): readonly string[][] {
  const portNames = new Set(ports.map(({ name }) => name));
  const groups = portGroups.filter((group) => group.acls.length > 0 && group.ports.some((name) => portNames.has(name)));
  // `acls` includes the ACLs that apply to the switch through port groups.
  const hasOwnAcls = acls.some((id) => !groups.some((group) => group.acls.includes(id)));
  return [
    ...(hasOwnAcls ? [['--type=switch', 'acl-list', reference]] : []),
    ...groups.map(({ id, name }) => ['--type=port-group', 'acl-list', isUsableAsArgument(name) ? name : id]),
  ];
}

/**
 * Quotes a string as an OVSDB value. Only simple identifiers can stay bare, and others need JSON quotes (ovs-vsctl(8),
 * "Database Values").
 */
const ovsdbString = (text: string) =>
  /^[A-Za-z_][\w.-]*$/.test(text) && !/^(true|false)$/.test(text) ? text : JSON.stringify(text);
