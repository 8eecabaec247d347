import type { Element } from '@xmldom/xmldom';
import { formatShellLine } from '../../../../../shared/text/shell-line.ts';
import { actionRemedy, type Remedy } from '../../../../../shared/verdict/remedy.ts';
import { ovndbClone } from '../commands.ts';
import { parseCibConstraint } from '../observe/cib.ts';
import { xmlAttribute, xmlChild, xmlChildren, xmlDescendants, isTrueValue } from '../observe/xml.ts';
import { findFenceDeviceDefects } from './fence-device-defects.ts';

/** One difference between a cluster's configuration (CIB) and that of a new lab, with the command that reverts it. */
export interface ConfigurationRepair {
  /** The name of the attribute, e.g. `standby` or `maintenance-mode`, or else `constraint` or `failure`. */
  readonly name: string;
  /** The difference, without a full stop, e.g. `node-3 is in standby`. */
  readonly cause: string;
  /** Set if the cause is about one node: its name, and the rest of the sentence, e.g. `is in standby`. */
  readonly subject?: { readonly node: string; readonly phrase: string };
  readonly command: string;
  /** Set if the difference is an option of one resource, group or clone: its id. */
  readonly resource?: string;
  /** An action that does the same as the command. */
  readonly remedy?: Remedy;
  /** Set if the difference can block individual nodes. Otherwise it affects the whole cluster. */
  readonly isPerNode?: true;
}

const buildNodeCause = (node: string, phrase: string): Omit<ConfigurationRepair, 'name' | 'command'> => ({
  cause: `${node} ${phrase}`,
  subject: { node, phrase },
});

/** A repair that can also be applied to a CIB document, so that its effect can be simulated. */
export interface CibRepair extends ConfigurationRepair {
  /** Changes the CIB document in which the difference was found, as the command would. */
  apply(): void;
}

/**
 * The names of settings that do not count as differences. Pacemaker, OVN's resource agent or the recipe set them,
 * except for `no-quorum-policy`, which has a warning of its own. `stonith-enabled` is checked separately.
 */
const ignoredSettingNames = [
  ...['have-watchdog', 'dc-version', 'cluster-infrastructure', 'cluster-name', 'last-lrm-refresh', 'dc-deadtime'],
  ...['OVN_REPL_INFO', 'no-quorum-policy', 'stonith-enabled', 'notify', 'promotable'],
  ...['stonith-action', 'priority-fencing-delay', 'priority', 'load-threshold'],
];

/**
 * Lists the differences between a whole `<cib>` (xml/pacemaker-3.9.rng) and that of a new lab, each with its repair.
 * This function does not decide which differences block a failover: a simulation with each repair shows that. The
 * commands are those of pcs 0.11.
 * @param addressResourceIds the IP address resources, which have to run on the node of the promoted server
 */
export function findCibRepairs(cib: Element, addressResourceIds: readonly string[]): readonly CibRepair[] {
  const configuration = xmlChild(cib, 'configuration');
  const repairs = [
    ...findFencingRepairs(configuration),
    ...findPropertyRepairs(configuration),
    ...findResourceOptionRepairs(configuration),
    ...findNodeAttributeRepairs(configuration),
    ...findHealthRepairs(cib),
    ...findConstraintRepairs(configuration, addressResourceIds),
    ...findFailureRepairs(cib),
  ];
  // Merge the repairs that share a command, because one command can revert several things, e.g. all bans of a resource.
  const isFirstWithItsCommand = (repair: CibRepair) =>
    repairs.find(({ command }) => command === repair.command) === repair;
  return repairs.filter(isFirstWithItsCommand).map((firstRepair) => {
    const repairsWithSameCommand = repairs.filter(({ command }) => command === firstRepair.command);
    const cause = [...new Set(repairsWithSameCommand.map((repair) => repair.cause))].join(', ');
    return { ...firstRepair, cause, apply: () => repairsWithSameCommand.forEach((repair) => repair.apply()) };
  });
}

/** Appends an XML element with these attributes as the last child of `parent`. */
export function appendXmlElement(parent: Element, name: string, attributes: Readonly<Record<string, string>>): Element {
  const element = parent.ownerDocument?.createElement(name);
  if (element === undefined) throw new Error(`<${parent.tagName}> is in no document`);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  parent.appendChild(element);
  return element;
}

function removeElement(element: Element): void {
  element.parentNode?.removeChild(element);
}

const createRemover = (element: Element) => () => removeElement(element);

/** Lists the settings (`<nvpair>`) in the children of `parent` whose tag name is `setTag`, e.g. `meta_attributes`. */
const listSettings = (parent: Element | null, setTag: string) =>
  xmlChildren(parent, setTag)
    .flatMap((set) => xmlChildren(set, 'nvpair'))
    .map((element) => ({ element, name: xmlAttribute(element, 'name'), value: xmlAttribute(element, 'value') }));

const isUserSetting = ({ name }: { readonly name: string }) => !ignoredSettingNames.includes(name);

/**
 * Returns the repairs for a fencing that does not work: those of the lab's own fence device if it has a defect, and
 * otherwise the one that turns fencing off. Fencing is on unless it is explicitly turned off.
 */
function findFencingRepairs(configuration: Element | null): readonly CibRepair[] {
  const clusterOptions = xmlChild(configuration, 'crm_config');
  const name = 'stonith-enabled';
  const fencingSetting = listSettings(clusterOptions, 'cluster_property_set').find((setting) => setting.name === name);
  const propertySet = xmlChild(clusterOptions, 'cluster_property_set');
  const isFencingOff = fencingSetting !== undefined && !isTrueValue(fencingSetting.value);
  if (propertySet === null || isFencingOff) return [];
  const apply = () =>
    (fencingSetting?.element ?? appendXmlElement(propertySet, 'nvpair', { id: name, name })).setAttribute(
      'value',
      'false',
    );
  // A simulation cannot query a repaired device. With fencing off, it comes to the same result.
  const deviceRepairs = findFenceDeviceDefects(configuration).map((one) => ({ ...one, name: 'fence-device', apply }));
  if (deviceRepairs.length > 0) return deviceRepairs;
  const cause = 'fencing is on (stonith-enabled), but no fence device works';
  return [{ name, cause, command: 'pcs property set stonith-enabled=false', apply }];
}

/**
 * Returns a repair that unsets each cluster property that the user has set. `maintenance-mode=false` is no difference.
 */
function findPropertyRepairs(configuration: Element | null): readonly CibRepair[] {
  return listSettings(xmlChild(configuration, 'crm_config'), 'cluster_property_set')
    .filter(isUserSetting)
    .filter(({ name, value }) => name !== 'maintenance-mode' || isTrueValue(value))
    .map(({ element, name, value }) => ({
      name,
      cause: `the cluster has ${name}=${value}`,
      command: formatShellLine(['pcs', 'property', 'set', `${name}=${name === 'maintenance-mode' ? 'false' : ''}`]),
      apply: createRemover(element),
    }));
}

/** Returns a repair for each option (meta attribute) that the user has set on a resource, or as a default for all. */
function findResourceOptionRepairs(configuration: Element | null): readonly CibRepair[] {
  const resources = ['clone', 'group', 'primitive'].flatMap((kind) =>
    xmlDescendants(xmlChild(configuration, 'resources'), kind),
  );
  const resourceRepairs = resources.flatMap((resource) =>
    listSettings(resource, 'meta_attributes')
      .filter(isUserSetting)
      .map(({ element, name, value }) => {
        const id = xmlAttribute(resource, 'id');
        // For a clone, `pcs resource enable` and `manage` take the resource inside it, and change both that resource
        // and the clone.
        const primitiveId =
          resource.tagName === 'clone' ? xmlAttribute(xmlChild(resource, 'primitive'), 'id') || id : id;
        let args = ['meta', id, `${name}=`];
        if (name === 'target-role') args = ['enable', primitiveId];
        else if (name === 'is-managed') args = ['manage', primitiveId];
        const command = formatShellLine(['pcs', 'resource', ...args]);
        return { name, cause: `${id} has ${name}=${value}`, resource: id, command, apply: createRemover(element) };
      }),
  );
  const resourceDefaultRepairs = listSettings(xmlChild(configuration, 'rsc_defaults'), 'meta_attributes').map(
    ({ element, name, value }) => ({
      name,
      cause: `the resource defaults have ${name}=${value}`,
      command: formatShellLine([
        ...['pcs', 'resource', 'defaults', 'set', 'update'],
        ...[xmlAttribute(element.parentElement, 'id'), 'meta', `${name}=`],
      ]),
      apply: createRemover(element),
    }),
  );
  return [...resourceRepairs, ...resourceDefaultRepairs];
}

/**
 * Returns a repair for each permanent attribute of a node. `standby` and `maintenance` only count while they are on.
 */
function findNodeAttributeRepairs(configuration: Element | null): readonly CibRepair[] {
  return xmlChildren(xmlChild(configuration, 'nodes'), 'node').flatMap((nodeElement) => {
    const node = xmlAttribute(nodeElement, 'uname');
    return listSettings(nodeElement, 'instance_attributes').flatMap(
      ({ element, name, value }): readonly CibRepair[] => {
        const isStandbyOrMaintenance = name === 'standby' || name === 'maintenance';
        if (isStandbyOrMaintenance && !isTrueValue(value)) return [];
        return [
          {
            name,
            ...buildNodeCause(node, isStandbyOrMaintenance ? `is in ${name}` : `has the attribute ${name}=${value}`),
            command: formatShellLine([
              'pcs',
              'node',
              ...(isStandbyOrMaintenance ? [`un${name}`, node] : ['attribute', node, `${name}=`]),
            ]),
            ...(name === 'standby' ? { remedy: actionRemedy('unstandby', node) } : {}),
            isPerNode: true,
            apply: createRemover(element),
          },
        ];
      },
    );
  });
}

/** Lists the state of each node, with its transient attributes, which exist until the node leaves the cluster. */
const listNodeStates = (cib: Element) =>
  xmlChildren(xmlChild(cib, 'status'), 'node_state').map((stateElement) => ({
    stateElement,
    node: xmlAttribute(stateElement, 'uname'),
    transientAttributes: listSettings(xmlChild(stateElement, 'transient_attributes'), 'instance_attributes'),
  }));

/** Returns a repair for each transient attribute that can keep resources off a node: its health, or a standby. */
function findHealthRepairs(cib: Element): readonly CibRepair[] {
  return listNodeStates(cib).flatMap(({ node, transientAttributes }) =>
    transientAttributes
      .filter(({ name }) => name.startsWith('#health') || name === 'standby')
      .map(({ element, name, value }) => ({
        name,
        ...buildNodeCause(node, `has the attribute ${name}=${value}`),
        command: formatShellLine(['attrd_updater', '--node', node, '--name', name, '--delete']),
        isPerNode: true,
        apply: createRemover(element),
      })),
  );
}

/**
 * Returns the repairs that delete constraints which the recipe did not create, and that add the recipe's colocation
 * constraints if they are missing.
 */
function findConstraintRepairs(
  configuration: Element | null,
  addressResourceIds: readonly string[],
): readonly CibRepair[] {
  const constraintsSection = xmlChild(configuration, 'constraints');
  if (constraintsSection === null) return [];
  const constraintElements = ['rsc_location', 'rsc_colocation', 'rsc_order', 'rsc_ticket'].flatMap((kind) =>
    xmlChildren(constraintsSection, kind),
  );
  const hasAttributes = (element: Element, values: Readonly<Record<string, string>>) =>
    Object.entries(values).every(([name, value]) => xmlAttribute(element, name) === value);
  const colocationAttributes = (addressId: string) => ({
    rsc: addressId,
    'with-rsc': ovndbClone,
    'with-rsc-role': 'Promoted',
    score: 'INFINITY',
  });
  // The recipe creates two constraints per address: stay with the promoted server, and start after the promotion.
  const isRecipeConstraint = (element: Element) =>
    addressResourceIds.some(
      (addressId) =>
        hasAttributes(element, colocationAttributes(addressId)) ||
        hasAttributes(element, { first: ovndbClone, 'first-action': 'promote', then: addressId }),
    );
  const addedConstraintRepairs = constraintElements
    .filter((element) => !isRecipeConstraint(element))
    .map((element): CibRepair => {
      const { id, text, resources, isLeftByMove } = parseCibConstraint(element);
      return {
        name: 'constraint',
        cause: `the constraint ${id} says ${text}`,
        ...(isLeftByMove
          ? buildClearRepair(resources[0] ?? '')
          : { command: formatShellLine(['pcs', 'constraint', 'delete', id]) }),
        ...(element.tagName === 'rsc_location' ? { isPerNode: true } : {}),
        apply: createRemover(element),
      };
    });
  const missingColocationRepairs = addressResourceIds
    .filter(
      (addressId) => !constraintElements.some((element) => hasAttributes(element, colocationAttributes(addressId))),
    )
    .map((addressId) => ({
      name: 'constraint',
      cause: `no constraint keeps ${addressId} with the promoted server`,
      command: `pcs constraint colocation add ${addressId} with Promoted ${ovndbClone} score=INFINITY --force`,
      apply: () =>
        void appendXmlElement(constraintsSection, 'rsc_colocation', {
          id: `${addressId}-with-promoted`,
          ...colocationAttributes(addressId),
        }),
    }));
  return [...addedConstraintRepairs, ...missingColocationRepairs];
}

/**
 * Returns the command that removes the constraints left by moves and bans of a resource. Quorate's action `clear` only
 * clears the database resource, so only that resource also gets a remedy.
 */
export const buildClearRepair = (resource: string): Pick<ConfigurationRepair, 'command' | 'remedy'> => ({
  command: `pcs resource clear ${resource}`,
  ...(resource === ovndbClone ? { remedy: actionRemedy('clear') } : {}),
});

/**
 * Returns a cleanup for each fail count. A cleanup removes the fail counts and the history of a resource, so that
 * Pacemaker probes it again.
 */
function findFailureRepairs(cib: Element): readonly CibRepair[] {
  return listNodeStates(cib).flatMap(({ stateElement, node, transientAttributes }) =>
    transientAttributes.flatMap(({ element, name, value }): readonly CibRepair[] => {
      // The attribute is named e.g. `fail-count-ovndb_servers#monitor_10000`.
      const resource = /^fail-count-([^#]+)/.exec(name)?.[1];
      if (resource === undefined) return [];
      const historyElements = xmlDescendants(stateElement, 'lrm_resource').filter(
        (entry) => xmlAttribute(entry, 'id') === resource,
      );
      return [
        {
          name: 'failure',
          cause: `${resource} has a fail count of ${value} on ${node}`,
          command: `pcs resource cleanup ${resource}`,
          remedy: actionRemedy('cleanup'),
          isPerNode: true,
          apply: () => [element, ...historyElements].forEach(removeElement),
        },
      ];
    }),
  );
}
