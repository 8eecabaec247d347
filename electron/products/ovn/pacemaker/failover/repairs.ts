import type { Element } from '@xmldom/xmldom';
import { shellLine } from '../../../../../shared/text/shell-line.ts';
import { actionRemedy, type Remedy } from '../../../../../shared/verdict/remedy.ts';
import { clone } from '../commands.ts';
import { readConstraint } from '../observe/cib.ts';
import { attribute, child, children, descendants, isTrueValue } from '../observe/xml.ts';

/** One difference between a cluster's configuration (CIB) and that of a new lab, with the command that reverts it. */
export interface Repair {
  /** The name of the attribute, e.g. `standby` or `maintenance-mode`, or else `constraint` or `failure`. */
  readonly name: string;
  /** The difference, without a full stop, e.g. `node-3 is in standby`. */
  readonly cause: string;
  /** Set if the cause is about one node: its name, and the rest of the sentence, e.g. `is in standby`. */
  readonly about?: { readonly node: string; readonly says: string };
  readonly command: string;
  /** An action that does the same as the command. */
  readonly remedy?: Remedy;
  /** Set if the difference can block individual nodes. Otherwise it affects the whole cluster. */
  readonly local?: true;
}

const buildNodeCause = (node: string, says: string): Omit<Repair, 'name' | 'command'> => ({
  cause: `${node} ${says}`,
  about: { node, says },
});

export interface CibRepair extends Repair {
  /** Changes the CIB document in which the difference was found, as the command would. */
  apply(): void;
}

/**
 * The names that are not treated as differences: those that Pacemaker, OVN's agent or the recipe set themselves, and
 * `no-quorum-policy`, which has a warning of its own.
 */
const ignoredNames = [
  ...['have-watchdog', 'dc-version', 'cluster-infrastructure', 'cluster-name', 'last-lrm-refresh', 'dc-deadtime'],
  ...['OVN_REPL_INFO', 'no-quorum-policy', 'stonith-enabled', 'notify', 'promotable'],
];

/**
 * Lists everything that has been added to a whole `<cib>` (xml/pacemaker-3.9.rng) since the deploy, each with its
 * repair. It does not know which of them blocks a failover: a simulation with each repair shows that. The commands are
 * those of pcs 0.11.
 * @param addresses the resources that have to run beside the promoted server
 */
export function repairsIn(cib: Element, addresses: readonly string[]): readonly CibRepair[] {
  const configuration = child(cib, 'configuration');
  const repairs = [
    ...findFencingRepairs(configuration),
    ...findPropertyRepairs(configuration),
    ...findResourceOptionRepairs(configuration),
    ...findNodeAttributeRepairs(configuration),
    ...findHealthRepairs(cib),
    ...findConstraintRepairs(configuration, addresses),
    ...findFailureRepairs(cib),
  ];
  // Merge the repairs that share a command, because one command can revert several things, e.g. all bans of a resource.
  return repairs
    .filter((one) => repairs.find(({ command }) => command === one.command) === one)
    .map((first) => {
      const same = repairs.filter(({ command }) => command === first.command);
      const cause = [...new Set(same.map((one) => one.cause))].join(', ');
      return { ...first, cause, apply: () => same.forEach((one) => one.apply()) };
    });
}

/** Appends an XML element with these attributes as the last child of `parent`. */
export function append(parent: Element, name: string, attributes: Readonly<Record<string, string>>): Element {
  const element = parent.ownerDocument?.createElement(name);
  if (element === undefined) throw new Error(`<${parent.tagName}> is in no document`);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  parent.appendChild(element);
  return element;
}

const remove = (element: Element) => () => void element.parentNode?.removeChild(element);

/** Lists the name-value pairs in the children of `parent` that have the tag `set`. */
const listPairs = (parent: Element | null, set: string) =>
  children(parent, set)
    .flatMap((one) => children(one, 'nvpair'))
    .map((element) => ({ element, name: attribute(element, 'name'), value: attribute(element, 'value') }));

const isUserSetting = ({ name }: { readonly name: string }) => !ignoredNames.includes(name);

/** Returns the repair that turns fencing off. Fencing is on unless it is explicitly turned off. */
function findFencingRepairs(configuration: Element | null): readonly CibRepair[] {
  const options = child(configuration, 'crm_config');
  const name = 'stonith-enabled';
  const pair = listPairs(options, 'cluster_property_set').find((one) => one.name === name);
  const set = child(options, 'cluster_property_set');
  if (set === null || (pair !== undefined && !isTrueValue(pair.value))) return [];
  const apply = () => (pair?.element ?? append(set, 'nvpair', { id: name, name })).setAttribute('value', 'false');
  const cause = 'fencing is on (stonith-enabled), but no fence device works';
  return [{ name, cause, command: 'pcs property set stonith-enabled=false', apply }];
}

function findPropertyRepairs(configuration: Element | null): readonly CibRepair[] {
  return listPairs(child(configuration, 'crm_config'), 'cluster_property_set')
    .filter(isUserSetting)
    .filter(({ name, value }) => name !== 'maintenance-mode' || isTrueValue(value))
    .map(({ element, name, value }) => ({
      name,
      cause: `the cluster has ${name}=${value}`,
      command: shellLine(['pcs', 'property', 'set', `${name}=${name === 'maintenance-mode' ? 'false' : ''}`]),
      apply: remove(element),
    }));
}

function findResourceOptionRepairs(configuration: Element | null): readonly CibRepair[] {
  const resources = ['clone', 'group', 'primitive'].flatMap((kind) =>
    descendants(child(configuration, 'resources'), kind),
  );
  const resourceRepairs = resources.flatMap((resource) =>
    listPairs(resource, 'meta_attributes')
      .filter(isUserSetting)
      .map(({ element, name, value }) => {
        const id = attribute(resource, 'id');
        // These two verbs change the clone and its resource together.
        const inner = resource.tagName === 'clone' ? attribute(child(resource, 'primitive'), 'id') || id : id;
        const args =
          name === 'target-role'
            ? ['enable', inner]
            : name === 'is-managed'
              ? ['manage', inner]
              : ['meta', id, `${name}=`];
        const command = shellLine(['pcs', 'resource', ...args]);
        return { name, cause: `${id} has ${name}=${value}`, command, apply: remove(element) };
      }),
  );
  const defaults = listPairs(child(configuration, 'rsc_defaults'), 'meta_attributes').map(
    ({ element, name, value }) => ({
      name,
      cause: `the resource defaults have ${name}=${value}`,
      command: shellLine([
        ...['pcs', 'resource', 'defaults', 'set', 'update'],
        ...[attribute(element.parentNode as Element, 'id'), 'meta', `${name}=`],
      ]),
      apply: remove(element),
    }),
  );
  return [...resourceRepairs, ...defaults];
}

function findNodeAttributeRepairs(configuration: Element | null): readonly CibRepair[] {
  return children(child(configuration, 'nodes'), 'node').flatMap((one) => {
    const node = attribute(one, 'uname');
    return listPairs(one, 'instance_attributes').flatMap(({ element, name, value }): readonly CibRepair[] => {
      const isMode = name === 'standby' || name === 'maintenance';
      if (isMode && !isTrueValue(value)) return [];
      return [
        {
          name,
          ...buildNodeCause(node, isMode ? `is in ${name}` : `has the attribute ${name}=${value}`),
          command: shellLine(['pcs', 'node', ...(isMode ? [`un${name}`, node] : ['attribute', node, `${name}=`])]),
          ...(name === 'standby' ? { remedy: actionRemedy('unstandby', node) } : {}),
          local: true,
          apply: remove(element),
        },
      ];
    });
  });
}

/** Lists the state of each node, with its transient attributes, which last until it leaves the cluster. */
const listNodeStates = (cib: Element) =>
  children(child(cib, 'status'), 'node_state').map((state) => ({
    state,
    node: attribute(state, 'uname'),
    pairs: listPairs(child(state, 'transient_attributes'), 'instance_attributes'),
  }));

function findHealthRepairs(cib: Element): readonly CibRepair[] {
  return listNodeStates(cib).flatMap(({ node, pairs }) =>
    pairs
      .filter(({ name }) => name.startsWith('#health') || name === 'standby')
      .map(({ element, name, value }) => ({
        name,
        ...buildNodeCause(node, `has the attribute ${name}=${value}`),
        command: shellLine(['attrd_updater', '--node', node, '--name', name, '--delete']),
        local: true,
        apply: remove(element),
      })),
  );
}

function findConstraintRepairs(configuration: Element | null, addresses: readonly string[]): readonly CibRepair[] {
  const parent = child(configuration, 'constraints');
  if (parent === null) return [];
  const constraintElements = ['rsc_location', 'rsc_colocation', 'rsc_order', 'rsc_ticket'].flatMap((kind) =>
    children(parent, kind),
  );
  const has = (element: Element, values: Readonly<Record<string, string>>) =>
    Object.entries(values).every(([name, value]) => attribute(element, name) === value);
  const colocationAttributes = (rsc: string) => ({
    rsc,
    'with-rsc': clone,
    'with-rsc-role': 'Promoted',
    score: 'INFINITY',
  });
  const isRecipeConstraint = (element: Element) =>
    addresses.some(
      (then) =>
        has(element, colocationAttributes(then)) || has(element, { first: clone, 'first-action': 'promote', then }),
    );
  const added = constraintElements
    .filter((element) => !isRecipeConstraint(element))
    .map((element): CibRepair => {
      const { id, text, resources, leftByMove } = readConstraint(element);
      return {
        name: 'constraint',
        cause: `the constraint ${id} says ${text}`,
        ...(leftByMove ? clearing(resources[0] ?? '') : { command: shellLine(['pcs', 'constraint', 'delete', id]) }),
        ...(element.tagName === 'rsc_location' ? { local: true } : {}),
        apply: remove(element),
      };
    });
  const missing = addresses
    .filter((address) => !constraintElements.some((element) => has(element, colocationAttributes(address))))
    .map((address) => ({
      name: 'constraint',
      cause: `no constraint keeps ${address} with the promoted server`,
      command: `pcs constraint colocation add ${address} with Promoted ${clone} score=INFINITY --force`,
      apply: () =>
        void append(parent, 'rsc_colocation', { id: `${address}-with-promoted`, ...colocationAttributes(address) }),
    }));
  return [...added, ...missing];
}

/**
 * Returns the command that removes the constraints left by moves and bans of a resource. The action `clear` is only
 * offered for the databases, since it clears no others.
 */
export const clearing = (resource: string): Pick<Repair, 'command' | 'remedy'> => ({
  command: `pcs resource clear ${resource}`,
  ...(resource === clone ? { remedy: actionRemedy('clear') } : {}),
});

/**
 * Returns a cleanup for each fail count. A cleanup removes the fail counts and the history of a resource, so that
 * Pacemaker probes it again.
 */
function findFailureRepairs(cib: Element): readonly CibRepair[] {
  return listNodeStates(cib).flatMap(({ state, node, pairs }) =>
    pairs.flatMap(({ element, name, value }): readonly CibRepair[] => {
      const resource = /^fail-count-([^#]+)/.exec(name)?.[1];
      if (resource === undefined) return [];
      const history = descendants(state, 'lrm_resource').filter((one) => attribute(one, 'id') === resource);
      return [
        {
          name: 'failure',
          cause: `${resource} has a fail count of ${value} on ${node}`,
          command: `pcs resource cleanup ${resource}`,
          remedy: actionRemedy('cleanup'),
          local: true,
          apply: () => [element, ...history].forEach((one) => remove(one)()),
        },
      ];
    }),
  );
}
