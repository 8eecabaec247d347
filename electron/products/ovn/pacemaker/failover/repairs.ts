import type { Element } from '@xmldom/xmldom';
import { shellLine } from '../../../../../shared/text/shell-line.ts';
import { actionRemedy, type Remedy } from '../../../../../shared/verdict/remedy.ts';
import { clone } from '../commands.ts';
import { readConstraint } from '../observe/cib.ts';
import { attribute, child, children, descendants, isTrueValue } from '../observe/xml.ts';

/** Something in which a CIB differs from that of a new lab, and the command that takes it back. */
export interface Repair {
  /** Of the attribute, e.g. `standby`, `maintenance-mode`. `constraint` and `failure` for those. */
  readonly name: string;
  /** The difference, without a full stop, e.g. `node-3 is in standby`. */
  readonly cause: string;
  /** If that is about one node: its name, and the rest of the sentence, e.g. `is in standby`. */
  readonly about?: { readonly node: string; readonly says: string };
  readonly command: string;
  /** An action that does the same. */
  readonly remedy?: Remedy;
  /** It can hold back single nodes. The others are about the whole cluster. */
  readonly local?: true;
}

const causeOn = (node: string, says: string) => ({ cause: `${node} ${says}`, about: { node, says } });

export interface CibRepair extends Repair {
  /** Does to the CIB that it was found in what the command would do. */
  apply(): void;
}

/** What Pacemaker, OVN's agent or the recipe set themselves, and the policy, which has a warning of its own. */
const usual = [
  ...['have-watchdog', 'dc-version', 'cluster-infrastructure', 'cluster-name', 'last-lrm-refresh', 'dc-deadtime'],
  ...['OVN_REPL_INFO', 'no-quorum-policy', 'stonith-enabled', 'notify', 'promotable'],
];

/**
 * Everything that somebody has added to a whole `<cib>` (xml/pacemaker-3.9.rng). This does not know what stands in the
 * way of a failover: a simulation with each repair shows that. The commands are those of pcs 0.11.
 * @param addresses the resources that have to run beside the promoted server
 */
export function repairsIn(cib: Element, addresses: readonly string[]): readonly CibRepair[] {
  const configuration = child(cib, 'configuration');
  const found = [
    ...fencing(configuration),
    ...properties(configuration),
    ...resourceOptions(configuration),
    ...nodeAttributes(configuration),
    ...health(cib),
    ...constraints(configuration, addresses),
    ...failures(cib),
  ];
  // One command can take back several things, e.g. all bans of a resource.
  return found
    .filter((one) => found.find(({ command }) => command === one.command) === one)
    .map((first) => {
      const same = found.filter(({ command }) => command === first.command);
      const cause = [...new Set(same.map((one) => one.cause))].join(', ');
      return { ...first, cause, apply: () => same.forEach((one) => one.apply()) };
    });
}

/** Adds an element with these attributes as the last child. */
export function append(parent: Element, name: string, attributes: Readonly<Record<string, string>>): Element {
  const element = parent.ownerDocument?.createElement(name);
  if (element === undefined) throw new Error(`<${parent.tagName}> is in no document`);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  parent.appendChild(element);
  return element;
}

const remove = (element: Element) => () => void element.parentNode?.removeChild(element);

/** The name-value pairs below the elements with this name. */
const pairsIn = (parent: Element | null, set: string) =>
  children(parent, set)
    .flatMap((one) => children(one, 'nvpair'))
    .map((element) => ({ element, name: attribute(element, 'name'), value: attribute(element, 'value') }));

const unusual = ({ name }: { readonly name: string }) => !usual.includes(name);

/** It is on unless it is turned off. */
function fencing(configuration: Element | null): readonly CibRepair[] {
  const options = child(configuration, 'crm_config');
  const name = 'stonith-enabled';
  const pair = pairsIn(options, 'cluster_property_set').find((one) => one.name === name);
  const set = child(options, 'cluster_property_set');
  if (set === null || (pair !== undefined && !isTrueValue(pair.value))) return [];
  const apply = () => (pair?.element ?? append(set, 'nvpair', { id: name, name })).setAttribute('value', 'false');
  const cause = 'fencing is on (stonith-enabled), but no fence device works';
  return [{ name, cause, command: 'pcs property set stonith-enabled=false', apply }];
}

function properties(configuration: Element | null): readonly CibRepair[] {
  return pairsIn(child(configuration, 'crm_config'), 'cluster_property_set')
    .filter(unusual)
    .filter(({ name, value }) => name !== 'maintenance-mode' || isTrueValue(value))
    .map(({ element, name, value }) => ({
      name,
      cause: `the cluster has ${name}=${value}`,
      command: shellLine(['pcs', 'property', 'set', `${name}=${name === 'maintenance-mode' ? 'false' : ''}`]),
      apply: remove(element),
    }));
}

function resourceOptions(configuration: Element | null): readonly CibRepair[] {
  const resources = ['clone', 'group', 'primitive'].flatMap((kind) =>
    descendants(child(configuration, 'resources'), kind),
  );
  const own = resources.flatMap((resource) =>
    pairsIn(resource, 'meta_attributes')
      .filter(unusual)
      .map(({ element, name, value }) => {
        const id = attribute(resource, 'id');
        // These two verbs change the clone and its resource together.
        const inner = resource.tagName === 'clone' ? attribute(child(resource, 'primitive'), 'id') || id : id;
        const words =
          name === 'target-role'
            ? ['enable', inner]
            : name === 'is-managed'
              ? ['manage', inner]
              : ['meta', id, `${name}=`];
        const command = shellLine(['pcs', 'resource', ...words]);
        return { name, cause: `${id} has ${name}=${value}`, command, apply: remove(element) };
      }),
  );
  const defaults = pairsIn(child(configuration, 'rsc_defaults'), 'meta_attributes').map(({ element, name, value }) => ({
    name,
    cause: `the resource defaults have ${name}=${value}`,
    command: shellLine([
      ...['pcs', 'resource', 'defaults', 'set', 'update'],
      ...[attribute(element.parentNode as Element, 'id'), 'meta', `${name}=`],
    ]),
    apply: remove(element),
  }));
  return [...own, ...defaults];
}

function nodeAttributes(configuration: Element | null): readonly CibRepair[] {
  return children(child(configuration, 'nodes'), 'node').flatMap((one) => {
    const node = attribute(one, 'uname');
    return pairsIn(one, 'instance_attributes').flatMap(({ element, name, value }): readonly CibRepair[] => {
      const isMode = name === 'standby' || name === 'maintenance';
      if (isMode && !isTrueValue(value)) return [];
      return [
        {
          name,
          ...causeOn(node, isMode ? `is in ${name}` : `has the attribute ${name}=${value}`),
          command: shellLine(['pcs', 'node', ...(isMode ? [`un${name}`, node] : ['attribute', node, `${name}=`])]),
          ...(name === 'standby' ? { remedy: actionRemedy('unstandby', node) } : {}),
          local: true,
          apply: remove(element),
        },
      ];
    });
  });
}

/** The state of each node, with its attributes that last until it leaves the cluster. */
const statesIn = (cib: Element) =>
  children(child(cib, 'status'), 'node_state').map((state) => ({
    state,
    node: attribute(state, 'uname'),
    pairs: pairsIn(child(state, 'transient_attributes'), 'instance_attributes'),
  }));

function health(cib: Element): readonly CibRepair[] {
  return statesIn(cib).flatMap(({ node, pairs }) =>
    pairs
      .filter(({ name }) => name.startsWith('#health') || name === 'standby')
      .map(({ element, name, value }) => ({
        name,
        ...causeOn(node, `has the attribute ${name}=${value}`),
        command: shellLine(['attrd_updater', '--node', node, '--name', name, '--delete']),
        local: true,
        apply: remove(element),
      })),
  );
}

function constraints(configuration: Element | null, addresses: readonly string[]): readonly CibRepair[] {
  const parent = child(configuration, 'constraints');
  if (parent === null) return [];
  const all = ['rsc_location', 'rsc_colocation', 'rsc_order', 'rsc_ticket'].flatMap((kind) => children(parent, kind));
  const has = (element: Element, values: Readonly<Record<string, string>>) =>
    Object.entries(values).every(([name, value]) => attribute(element, name) === value);
  const together = (rsc: string) => ({ rsc, 'with-rsc': clone, 'with-rsc-role': 'Promoted', score: 'INFINITY' });
  const isOwn = (element: Element) =>
    addresses.some(
      (then) => has(element, together(then)) || has(element, { first: clone, 'first-action': 'promote', then }),
    );
  const added = all
    .filter((element) => !isOwn(element))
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
    .filter((address) => !all.some((element) => has(element, together(address))))
    .map((address) => ({
      name: 'constraint',
      cause: `no constraint keeps ${address} with the promoted server`,
      command: `pcs constraint colocation add ${address} with Promoted ${clone} score=INFINITY --force`,
      apply: () => void append(parent, 'rsc_colocation', { id: `${address}-with-promoted`, ...together(address) }),
    }));
  return [...added, ...missing];
}

/**
 * Removes the constraints that moves and bans of a resource have left. The action only clears those of the databases.
 */
export const clearing = (resource: string): Pick<Repair, 'command' | 'remedy'> => ({
  command: `pcs resource clear ${resource}`,
  ...(resource === clone ? { remedy: actionRemedy('clear') } : {}),
});

/** A cleanup removes the fail counts and the history of a resource, so that Pacemaker looks at it anew. */
function failures(cib: Element): readonly CibRepair[] {
  return statesIn(cib).flatMap(({ state, node, pairs }) =>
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
