import { createHash } from 'node:crypto';
import type { Element } from '@xmldom/xmldom';
import { parseFenceHistory, type FencingEvent } from './fence-history.ts';
import { xmlAttribute, xmlChild, xmlChildren, xmlDescendants, isXmlAttributeTrue, parsePacemakerXml } from './xml.ts';

/** A node of the cluster, as seen by Pacemaker on one node. */
export interface ClusterNode {
  readonly name: string;
  /** Corosync's node id. */
  readonly id: string;
  readonly online: boolean;
  readonly isDc: boolean;
  /** The status as `crm_mon` prints it, e.g. `online`, `OFFLINE`, `standby`, `UNCLEAN (offline)`. */
  readonly status: string;
  /** `yellow` or `red`, by the node's health attributes. Missing if it is green, or no health strategy is set. */
  readonly health?: string;
  /** The node attributes, e.g. `master-ovndb_servers` with the value `10`. */
  readonly attributes: Readonly<Record<string, string>>;
}

/** One instance of a resource. */
export interface ResourceInstance {
  /** The id of the resource, e.g. `ovndb_servers`. */
  readonly id: string;
  /**
   * The id of the clone (a resource that runs on several nodes) that the instance belongs to, e.g.
   * `ovndb_servers-master`. Null if there is none.
   */
  readonly clone: string | null;
  /** The resource agent, e.g. `ocf:ovn:ovndb-servers`. */
  readonly agent: string;
  /** The role as printed, e.g. `Promoted`, `Unpromoted`, `Started`, `Stopped`, `Promoting`. */
  readonly role: string;
  /** The resource's `target-role`, e.g. `Stopped` for a disabled resource. Empty if it is not set. */
  readonly targetRole: string;
  readonly nodes: readonly string[];
  readonly failed: boolean;
  readonly blocked: boolean;
  readonly managed: boolean;
}

/** Whether a resource with this agent, e.g. `stonith:fence_ipmilan`, is a fence device. */
export const isFenceAgent = (agent: string): boolean => agent.startsWith('stonith:');

/** The earlier failures of one resource on one node. */
export interface ResourceFailureHistory {
  readonly node: string;
  readonly resource: string;
  readonly failCount: number;
  /**
   * Whether the resource has failed as often as its `migration-threshold` allows. It then cannot run on this node until
   * the failures are cleaned up.
   */
  readonly hasReachedThreshold: boolean;
  /** The time of the last failure, as printed. Null if it is not known. */
  readonly lastFailure: string | null;
}

/** A failed action, e.g. `demote` of `ovndb_servers` on node-2: `not running`. */
export interface FailedResourceAction {
  readonly node: string;
  /** `RESOURCE_ACTION_INTERVAL`, e.g. `ovndb_servers_demote_0`. */
  readonly operationKey: string;
  readonly actionName: string;
  /** The sequence number of the action on its node. */
  readonly callId: string;
  /** What the action returned, e.g. `not running`, or why it returned nothing, e.g. `Timed Out`. */
  readonly result: string;
  readonly reason: string;
  /** The time of the failure, as printed. */
  readonly at: string;
}

/** Returns the id of the resource whose action failed. */
export const getFailedResourceId = ({ operationKey, actionName }: FailedResourceAction): string =>
  operationKey.slice(0, operationKey.lastIndexOf(`_${actionName}_`));

/** The state of the cluster, as `crm_mon` reports it on one node. */
export interface CrmMon {
  /**
   * A hash of the output. It changes with the cluster's state, and with the time of the last configuration change,
   * which is printed in whole seconds.
   */
  readonly digest: string;
  /** The name of the designated controller, the node that makes the decisions. Null while there is none. */
  readonly dc: string | null;
  /** Whether the partition of this node has quorum. */
  readonly hasQuorum: boolean;
  readonly noQuorumPolicy: string;
  /** The cluster property `stonith-enabled`. */
  readonly isFencingEnabled: boolean;
  /** The pending attempts to fence a node, then the others, the newest first. */
  readonly fencingEvents: readonly FencingEvent[];
  readonly nodes: readonly ClusterNode[];
  readonly instances: readonly ResourceInstance[];
  readonly failureHistories: readonly ResourceFailureHistory[];
  readonly failedActions: readonly FailedResourceAction[];
}

/**
 * Parses the output of `crm_mon -1 --inactive --output-as=xml` of Pacemaker 2.1 (xml/api/crm_mon-2.25.rng):
 * <pacemaker-result> with <summary>, <nodes>, <resources>, <node_attributes>, <node_history>, <failures> and
 * <fence_history>.
 * @throws LabError 'source/unreadable'
 */
export function parseCrmMon(text: string): CrmMon {
  const root = parsePacemakerXml(text, 'pacemaker-result');
  const summary = xmlChild(root, 'summary');
  const dc = xmlChild(summary, 'current_dc');
  const attributesByNode = new Map(
    xmlChildren(xmlChild(root, 'node_attributes'), 'node').map((node) => [
      xmlAttribute(node, 'name'),
      Object.fromEntries(
        xmlChildren(node, 'attribute').map((one) => [xmlAttribute(one, 'name'), xmlAttribute(one, 'value')]),
      ),
    ]),
  );
  return {
    // The time of the query is left out of the hash, because it differs in every output.
    digest: createHash('sha256')
      .update(text.replace(/<last_update [^>]*>|last_updated="[^"]*"/g, ''))
      .digest('hex'),
    dc: isXmlAttributeTrue(dc, 'present') ? xmlAttribute(dc, 'name') : null,
    hasQuorum: isXmlAttributeTrue(dc, 'with_quorum'),
    noQuorumPolicy: xmlAttribute(xmlChild(summary, 'cluster_options'), 'no-quorum-policy'),
    isFencingEnabled: isXmlAttributeTrue(xmlChild(summary, 'cluster_options'), 'stonith-enabled'),
    fencingEvents: parseFenceHistory(root),
    nodes: xmlChildren(xmlChild(root, 'nodes'), 'node').map((node) => ({
      name: xmlAttribute(node, 'name'),
      id: xmlAttribute(node, 'id'),
      online: isXmlAttributeTrue(node, 'online'),
      isDc: isXmlAttributeTrue(node, 'is_dc'),
      status: formatNodeStatus(node),
      ...(['yellow', 'red'].includes(xmlAttribute(node, 'health')) && { health: xmlAttribute(node, 'health') }),
      attributes: attributesByNode.get(xmlAttribute(node, 'name')) ?? {},
    })),
    instances: xmlDescendants(xmlChild(root, 'resources'), 'resource').map(readInstance),
    failureHistories: xmlChildren(xmlChild(root, 'node_history'), 'node').flatMap((node) =>
      xmlChildren(node, 'resource_history').map((resource) => readFailureHistory(node, resource)),
    ),
    failedActions: xmlChildren(xmlChild(root, 'failures'), 'failure').map(readFailedAction),
  };
}

function readFailureHistory(node: Element, resource: Element): ResourceFailureHistory {
  const failCount = parseScore(xmlAttribute(resource, 'fail-count')) || 0;
  // A threshold that is missing or 0 means that there is no limit.
  const threshold = parseScore(xmlAttribute(resource, 'migration-threshold')) || infinity;
  return {
    node: xmlAttribute(node, 'name'),
    resource: xmlAttribute(resource, 'id'),
    failCount,
    hasReachedThreshold: failCount >= threshold,
    lastFailure: xmlAttribute(resource, 'last-failure') || null,
  };
}

function readFailedAction(failure: Element): FailedResourceAction {
  const hasReturned = xmlAttribute(failure, 'status') === 'complete';
  return {
    node: xmlAttribute(failure, 'node'),
    operationKey: xmlAttribute(failure, 'op_key'),
    actionName: xmlAttribute(failure, 'task'),
    callId: xmlAttribute(failure, 'call'),
    result: xmlAttribute(failure, hasReturned ? 'exitstatus' : 'status'),
    reason: xmlAttribute(failure, 'exitreason'),
    at: xmlAttribute(failure, 'last-rc-change'),
  };
}

/** The value of INFINITY in Pacemaker's scores and counts. */
const infinity = 1_000_000;

const parseScore = (text: string): number => (text === 'INFINITY' ? infinity : Number(text));

function readInstance(element: Element): ResourceInstance {
  const clone = element.parentNode?.nodeName === 'clone' ? xmlAttribute(element.parentElement, 'id') : null;
  return {
    id: xmlAttribute(element, 'id'),
    clone,
    agent: xmlAttribute(element, 'resource_agent'),
    role: xmlAttribute(element, 'role'),
    targetRole: xmlAttribute(element, 'target_role'),
    nodes: xmlChildren(element, 'node').map((node) => xmlAttribute(node, 'name')),
    failed: isXmlAttributeTrue(element, 'failed'),
    blocked: isXmlAttributeTrue(element, 'blocked'),
    managed: isXmlAttributeTrue(element, 'managed'),
  };
}

/**
 * Returns the status that the text output of crm_mon shows for a node with these attributes (lib/pengine/pe_output.c of
 * 2.1, `node_text_status`).
 */
function formatNodeStatus(node: Element): string {
  const online = isXmlAttributeTrue(node, 'online');
  const pending = isXmlAttributeTrue(node, 'pending');
  const notOnlineState = pending ? 'pending' : 'offline';
  if (isXmlAttributeTrue(node, 'unclean')) return `UNCLEAN (${online ? 'online' : notOnlineState})`;
  if (pending) return 'pending';
  if (isXmlAttributeTrue(node, 'standby_onfail') && online) return 'standby (on-fail)';
  if (isXmlAttributeTrue(node, 'standby')) {
    if (!online) return 'OFFLINE (standby)';
    return Number(xmlAttribute(node, 'resources_running')) > 0 ? 'standby (with active resources)' : 'standby';
  }
  if (isXmlAttributeTrue(node, 'maintenance')) return online ? 'maintenance' : 'OFFLINE (maintenance)';
  return online ? 'online' : 'OFFLINE';
}
