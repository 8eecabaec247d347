import type { Element } from '@xmldom/xmldom';
import { attribute, child, children, descendants, isTrueValue, readXml } from './xml.ts';

/** A constraint, described with the words of `pcs constraint`. */
export interface Constraint {
  readonly id: string;
  /** The resources that it restricts. */
  readonly resources: readonly string[];
  /** E.g. `promote ovndb_servers-master then start VirtualIP`. */
  readonly text: string;
  /** Set if its second resource waits until the first is promoted, or if the first is kept with the second. */
  readonly ties?: 'afterPromotion' | 'colocated';
  /** Created by `pcs resource move-with-constraint` or `ban`. It stays until `pcs resource clear`. */
  readonly leftByMove: boolean;
  /**
   * Only for a location. `on` says whether it holds for a node, and is missing for a rule that depends on more than
   * names.
   */
  readonly location?: { readonly score: number; readonly on?: (node: string) => boolean };
}

/** The configuration of a resource. */
export interface ConfiguredResource {
  readonly id: string;
  readonly clone: string | null;
  /** E.g. `ovn:ovndb-servers`. */
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** Where `notify` is set. It only has an effect on the clone. */
  readonly notify: 'clone' | 'primitive' | 'none';
}

/** The configuration of a cluster, which all its nodes share. */
export interface Cib {
  /** E.g. `no-quorum-policy` `stop`. */
  readonly properties: Readonly<Record<string, string>>;
  readonly resources: readonly ConfiguredResource[];
  readonly constraints: readonly Constraint[];
}

/**
 * `cibadmin -Q -o configuration` of Pacemaker 2.1 (xml/pacemaker-3.9.rng), or a whole `<cib>`.
 * @throws LabError 'source/unreadable'
 */
export function readCib(text: string): Cib {
  const whole = /^\s*<cib[ >]/.test(text);
  const root = readXml(text, whole ? 'cib' : 'configuration');
  const configuration = whole ? child(root, 'configuration') : root;
  const resources = child(configuration, 'resources');
  return {
    properties: Object.fromEntries(
      children(child(configuration, 'crm_config'), 'cluster_property_set').flatMap((set) => pairs(set)),
    ),
    resources: descendants(resources, 'primitive').map((primitive) => {
      const clone = primitive.parentNode?.nodeName === 'clone' ? (primitive.parentNode as Element) : null;
      const notifies = (element: Element | null) =>
        children(element, 'meta_attributes')
          .flatMap(pairs)
          .some(([name, value]) => name === 'notify' && isTrueValue(value));
      return {
        id: attribute(primitive, 'id'),
        clone: clone === null ? null : attribute(clone, 'id'),
        agent: `${attribute(primitive, 'provider')}:${attribute(primitive, 'type')}`,
        parameters: Object.fromEntries(children(primitive, 'instance_attributes').flatMap(pairs)),
        notify: notifies(clone) ? 'clone' : notifies(primitive) ? 'primitive' : 'none',
      };
    }),
    constraints: Array.from(child(configuration, 'constraints')?.childNodes ?? [])
      .filter((node): node is Element => node.nodeName.startsWith('rsc_'))
      .map(readConstraint),
  };
}

const pairs = (set: Element): readonly (readonly [string, string])[] =>
  children(set, 'nvpair').map((pair) => [attribute(pair, 'name'), attribute(pair, 'value')] as const);

/** The resources that hold the address which the clients of a resource use. Empty behind a load balancer. */
export function addressesIn({ resources }: Cib, resource: string): readonly string[] {
  const ip = resources.find(({ id }) => id === resource)?.parameters['master_ip'];
  return resources
    .filter(({ agent, parameters }) => /:IPaddr2?$/.test(agent) && parameters['ip'] === ip)
    .map(({ id }) => id);
}

/** An element below `<constraints>`. */
export function readConstraint(element: Element): Constraint {
  const at = (name: string) => attribute(element, name);
  const id = at('id');
  const leftByMove = /^cli-(prefer|ban)-/.test(id);
  const role = (name: string) => (at(name) === '' || at(name) === 'Started' ? '' : `${at(name)} `);
  switch (element.tagName) {
    case 'rsc_order': {
      const first = at('first-action') || 'start';
      // Pacemaker uses the first action if the second is missing.
      const text = `${first} ${at('first')} then ${at('then-action') || first} ${at('then')}`;
      return {
        id,
        resources: [at('first'), at('then')],
        text,
        leftByMove,
        ...(first === 'promote' ? { ties: 'afterPromotion' } : {}),
      };
    }
    case 'rsc_colocation': {
      const text = `${role('rsc-role')}${at('rsc')} with ${role('with-rsc-role')}${at('with-rsc')} (score ${at('score')})`;
      return { id, resources: [at('rsc'), at('with-rsc')], text, leftByMove, ties: 'colocated' };
    }
    case 'rsc_location': {
      const rule = child(element, 'rule');
      const score = at('score') || attribute(rule, 'score') || attribute(rule, 'score-attribute');
      const where = at('node') || `the nodes of a rule`;
      const subject = `${role('role') || (attribute(rule, 'role') && `${attribute(rule, 'role')} `)}${at('rsc') || at('rsc-pattern')}`;
      const text = `${subject} ${score.startsWith('-') ? 'avoids' : 'prefers'} ${where} (score ${score})`;
      return { id, resources: [at('rsc')], text, leftByMove, location: locationOf(at('node'), score, rule) };
    }
    default:
      return { id, resources: [at('rsc')].filter(Boolean), text: `${element.tagName} ${id}`, leftByMove };
  }
}

/** What `INFINITY` stands for (Pacemaker Explained, "Infinity Math"). */
const infinity = 1_000_000;

function locationOf(node: string, text: string, rule: Element | null): NonNullable<Constraint['location']> {
  // The name of an attribute can stand for any score.
  const score = /^[+-]?\d+$/.test(text) ? Number(text) : text === '-INFINITY' ? -infinity : infinity;
  if (node !== '') return { score, on: (one) => one === node };
  const [only, another] = children(rule, 'expression');
  if (only === undefined || another !== undefined || attribute(only, 'attribute') !== '#uname') return { score };
  const [operation, value] = [attribute(only, 'operation'), attribute(only, 'value')];
  return ['eq', 'ne'].includes(operation)
    ? { score, on: (one) => (one === value) === (operation === 'eq') }
    : { score };
}
