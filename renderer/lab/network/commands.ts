import type { LogicalSwitch } from '../../../shared/network/network.ts';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import { shellLine } from '../../../shared/text/shell-line.ts';
import { rowOf, type Indexed, type NetworkObject } from './objects.ts';

type Recipe = Pick<RecipeCard, 'console'> | undefined;

/** What the programs of OVN begin with in the nodes of a recipe, e.g. `microovn.`. */
const prefixOf = (recipe: Recipe): string => /^(\S*)ovn-nbctl /m.exec(recipe?.console.join('\n') ?? '')?.[1] ?? '';

/** The command that creates a first switch. */
export const firstCommand = (recipe: Recipe): string => `${prefixOf(recipe)}ovn-nbctl ls-add ls0`;

/** Commands are typed into a terminal, which acts on control characters even between quotes. */
const canBeTyped = (name: string) => !/\p{C}/u.test(name);

const isUsable = (name: string) => name !== '' && !name.startsWith('-') && canBeTyped(name);

/**
 * The name by which `ovn-nbctl` finds an object, or its UUID if the name is ambiguous or would be read as an option.
 */
export function referenceOf(network: Indexed, object: NetworkObject): string {
  const { id, name } = rowOf(object);
  const isShared = [...network.objects].some(([other, one]) => other !== id && rowOf(one).name === name);
  return isUsable(name) && !isShared ? name : id;
}

/**
 * The commands that show what the side panel shows about an object, quoted for a shell (ovn-nbctl(8), ovn-sbctl(8), OVN
 * 25.03).
 */
export function commandsOf(network: Indexed, object: NetworkObject, recipe: Recipe): readonly string[] {
  const it = referenceOf(network, object);
  const nb = (...words: string[]) => shellLine([`${prefixOf(recipe)}ovn-nbctl`, ...words]);
  const sb = (...words: string[]) => shellLine([`${prefixOf(recipe)}ovn-sbctl`, ...words]);
  const about = (rows: readonly unknown[], ...words: string[]) => (rows.length === 0 ? [] : [nb(...words, it)]);
  const binding = (name: string) =>
    canBeTyped(name) ? [sb('find', 'Port_Binding', `logical_port=${ovsdbString(name)}`)] : [];
  const { kind, owner, port } = object;

  if (kind === 'switch' && port !== null) return [nb('list', 'Logical_Switch_Port', it), ...binding(port.name)];
  if (kind === 'router' && port !== null)
    return [
      nb('list', 'Logical_Router_Port', it),
      ...binding(port.gateways.length > 0 ? `cr-${port.name}` : port.name),
    ];
  const own =
    kind === 'switch'
      ? [...aclLists(network, owner, it).map((words) => nb(...words)), ...about(owner.loadBalancers, 'ls-lb-list')]
      : [
          ...about(
            owner.routes.filter((route) => route.kind === 'static'),
            'lr-route-list',
          ),
          ...about(owner.policies, 'lr-policy-list'),
          ...about(owner.nat, 'lr-nat-list'),
          ...about(owner.loadBalancers, 'lr-lb-list'),
        ];
  return [nb('show', it), ...own, sb('lflow-list', it)];
}

/** The ACLs of a switch, and those of its port groups, each need their own command. @param it names the switch */
function aclLists({ portGroups }: Indexed, { acls, ports }: LogicalSwitch, it: string): readonly string[][] {
  const names = new Set(ports.map(({ name }) => name));
  const groups = portGroups.filter((one) => one.acls.length > 0 && one.ports.some((name) => names.has(name)));
  const hasOwn = acls.some((id) => !groups.some((one) => one.acls.includes(id)));
  return [
    ...(hasOwn ? [['--type=switch', 'acl-list', it]] : []),
    ...groups.map(({ id, name }) => ['--type=port-group', 'acl-list', isUsable(name) ? name : id]),
  ];
}

/** ovs-vsctl(8), "Database Values": other strings need the quotes of JSON. */
const ovsdbString = (text: string) =>
  /^[A-Za-z_][\w.-]*$/.test(text) && !/^(true|false)$/.test(text) ? text : JSON.stringify(text);
