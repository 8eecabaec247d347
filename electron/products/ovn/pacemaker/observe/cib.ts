import type { Element } from '@xmldom/xmldom';
import { parseResourceDependencies, type ResourceDependencies } from './dependencies.ts';
import { xmlAttribute, xmlChild, xmlChildren, xmlDescendants, isTrueValue, parsePacemakerXml } from './xml.ts';

/** A Pacemaker constraint, described in the terms of `pcs constraint`. */
export interface PacemakerConstraint {
  readonly id: string;
  /** The resources that it restricts. */
  readonly resources: readonly string[];
  /** The constraint as text, e.g. `promote ovndb_servers-master then start VirtualIP`. */
  readonly text: string;
  /**
   * How the two `resources` relate. `afterPromotion`: the second waits until the first is promoted. `colocated`: the
   * first runs on the same node as the second.
   */
  readonly relation?: 'afterPromotion' | 'colocated';
  /**
   * Whether `pcs resource move-with-constraint` or `ban` created it. Such a constraint stays until
   * `pcs resource clear`.
   */
  readonly isLeftByMove: boolean;
  /**
   * Set for a location constraint. `appliesTo` tells whether it applies to a node, and is omitted for a rule that
   * depends on more than node names.
   */
  readonly location?: { readonly score: number; readonly appliesTo?: (node: string) => boolean };
}

/** The configuration of a resource. */
export interface ConfiguredResource {
  readonly id: string;
  /** The id of the clone that runs the resource on several nodes, or null if there is none. */
  readonly clone: string | null;
  /** The resource agent, e.g. `ovn:ovndb-servers`. */
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** The element on which the meta attribute `notify` is true. It only has an effect on the clone. */
  readonly notify: 'clone' | 'primitive' | 'none';
}

/** The configuration part of Pacemaker's Cluster Information Base (CIB), which all nodes share. */
export interface Cib {
  /** The cluster properties, e.g. `no-quorum-policy` with the value `stop`. */
  readonly properties: Readonly<Record<string, string>>;
  readonly resources: readonly ConfiguredResource[];
  readonly constraints: readonly PacemakerConstraint[];
  readonly dependencies: ResourceDependencies;
}

/**
 * Parses the output of `cibadmin -Q -o configuration` of Pacemaker 2.1 (xml/pacemaker-3.9.rng), or a whole `<cib>`.
 * @throws LabError 'source/unreadable'
 */
export function parseCib(text: string): Cib {
  const isWholeCib = /^\s*<cib[ >]/.test(text);
  const root = parsePacemakerXml(text, isWholeCib ? 'cib' : 'configuration');
  const configuration = isWholeCib ? xmlChild(root, 'configuration') : root;
  const resources = xmlChild(configuration, 'resources');
  return {
    properties: Object.fromEntries(
      xmlChildren(xmlChild(configuration, 'crm_config'), 'cluster_property_set').flatMap((set) =>
        listNameValuePairs(set),
      ),
    ),
    resources: xmlDescendants(resources, 'primitive').map((primitive) => {
      const clone = primitive.parentNode?.nodeName === 'clone' ? primitive.parentElement : null;
      const hasNotifyEnabled = (element: Element | null) =>
        xmlChildren(element, 'meta_attributes')
          .flatMap(listNameValuePairs)
          .some(([name, value]) => name === 'notify' && isTrueValue(value));
      const notifyIfNotOnClone = hasNotifyEnabled(primitive) ? 'primitive' : 'none';
      return {
        id: xmlAttribute(primitive, 'id'),
        clone: clone === null ? null : xmlAttribute(clone, 'id'),
        agent: `${xmlAttribute(primitive, 'provider')}:${xmlAttribute(primitive, 'type')}`,
        parameters: Object.fromEntries(xmlChildren(primitive, 'instance_attributes').flatMap(listNameValuePairs)),
        notify: hasNotifyEnabled(clone) ? 'clone' : notifyIfNotOnClone,
      };
    }),
    constraints: Array.from(xmlChild(configuration, 'constraints')?.childNodes ?? [])
      .filter((node): node is Element => node.nodeName.startsWith('rsc_'))
      .map(parseCibConstraint),
    dependencies: parseResourceDependencies(configuration),
  };
}

const listNameValuePairs = (set: Element): readonly (readonly [string, string])[] =>
  xmlChildren(set, 'nvpair').map((pair) => [xmlAttribute(pair, 'name'), xmlAttribute(pair, 'value')] as const);

/**
 * Lists the resources that hold the virtual IP address which the clients of `resource` use. The list is empty if the
 * clients use a load balancer instead.
 */
export function listAddressResources({ resources }: Cib, resource: string): readonly string[] {
  const ip = resources.find(({ id }) => id === resource)?.parameters['master_ip'];
  return resources
    .filter(({ agent, parameters }) => /:IPaddr2?$/.test(agent) && parameters['ip'] === ip)
    .map(({ id }) => id);
}

/**
 * Parses an element below `<constraints>`: an order, a colocation or a location. A constraint of any other kind is only
 * described by its tag and id.
 */
export function parseCibConstraint(element: Element): PacemakerConstraint {
  const getAttribute = (name: string) => xmlAttribute(element, name);
  const id = getAttribute('id');
  const leftByMove = /^cli-(prefer|ban)-/.test(id);
  const formatRolePrefix = (attributeName: string) => {
    const role = getAttribute(attributeName);
    const isDefaultRole = role === '' || role === 'Started';
    return isDefaultRole ? '' : `${role} `;
  };
  switch (element.tagName) {
    case 'rsc_order': {
      const firstAction = getAttribute('first-action') || 'start';
      // `then-action` defaults to `first-action`.
      const thenAction = getAttribute('then-action') || firstAction;
      const text = `${firstAction} ${getAttribute('first')} then ${thenAction} ${getAttribute('then')}`;
      return {
        id,
        resources: [getAttribute('first'), getAttribute('then')],
        text,
        isLeftByMove: leftByMove,
        ...(firstAction === 'promote' ? { relation: 'afterPromotion' } : {}),
      };
    }
    case 'rsc_colocation': {
      const dependent = `${formatRolePrefix('rsc-role')}${getAttribute('rsc')}`;
      const target = `${formatRolePrefix('with-rsc-role')}${getAttribute('with-rsc')}`;
      const text = `${dependent} with ${target} (score ${getAttribute('score')})`;
      return {
        id,
        resources: [getAttribute('rsc'), getAttribute('with-rsc')],
        text,
        isLeftByMove: leftByMove,
        relation: 'colocated',
      };
    }
    case 'rsc_location': {
      const rule = xmlChild(element, 'rule');
      const score = getAttribute('score') || xmlAttribute(rule, 'score') || xmlAttribute(rule, 'score-attribute');
      const where = getAttribute('node') || `the nodes of a rule`;
      const ruleRole = xmlAttribute(rule, 'role');
      const rolePrefix = formatRolePrefix('role') || (ruleRole === '' ? '' : `${ruleRole} `);
      const subject = `${rolePrefix}${getAttribute('rsc') || getAttribute('rsc-pattern')}`;
      const text = `${subject} ${score.startsWith('-') ? 'avoids' : 'prefers'} ${where} (score ${score})`;
      return {
        id,
        resources: [getAttribute('rsc')],
        text,
        isLeftByMove: leftByMove,
        location: parseLocation(getAttribute('node'), score, rule),
      };
    }
    default:
      return {
        id,
        resources: [getAttribute('rsc')].filter(Boolean),
        text: `${element.tagName} ${id}`,
        isLeftByMove: leftByMove,
      };
  }
}

/** The score that `INFINITY` stands for (Pacemaker Explained, "Infinity Math"). */
const infiniteScore = 1_000_000;

/**
 * Parses the score of a location constraint, and the nodes to which it applies.
 * @param node the node that the constraint names, or an empty string if it has a rule instead
 */
function parseLocation(
  node: string,
  scoreText: string,
  rule: Element | null,
): NonNullable<PacemakerConstraint['location']> {
  // A score can also be the name of an attribute, which could have any value. It counts as infinite.
  const nonNumericScore = scoreText === '-INFINITY' ? -infiniteScore : infiniteScore;
  const score = /^[+-]?\d+$/.test(scoreText) ? Number(scoreText) : nonNumericScore;
  if (node !== '') return { score, appliesTo: (name) => name === node };
  // The only rule that is understood is a single comparison of the node's name, e.g. `#uname eq node-2`.
  const [expression, secondExpression] = xmlChildren(rule, 'expression');
  if (expression === undefined || secondExpression !== undefined || xmlAttribute(expression, 'attribute') !== '#uname')
    return { score };
  const [operation, value] = [xmlAttribute(expression, 'operation'), xmlAttribute(expression, 'value')];
  if (operation === 'eq') return { score, appliesTo: (name) => name === value };
  if (operation === 'ne') return { score, appliesTo: (name) => name !== value };
  return { score };
}
