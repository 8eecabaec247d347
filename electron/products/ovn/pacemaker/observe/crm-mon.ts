import { createHash } from 'node:crypto';
import type { Element } from '@xmldom/xmldom';
import { attribute, child, children, descendants, isTrue, readXml } from './xml.ts';

/** A node of the cluster, as seen by Pacemaker on one node. */
export interface ClusterNode {
  readonly name: string;
  /** Corosync's node id. */
  readonly id: string;
  readonly online: boolean;
  readonly isDc: boolean;
  /** The status as `crm_mon` prints it, e.g. `online`, `OFFLINE`, `standby`, `UNCLEAN (offline)`. */
  readonly status: string;
  /** The node attributes, e.g. `master-ovndb_servers` with the value `10`. */
  readonly attributes: Readonly<Record<string, string>>;
}

/** One instance of a resource. */
export interface Instance {
  /** The id of the resource, e.g. `ovndb_servers`. */
  readonly id: string;
  /** The clone that it belongs to, e.g. `ovndb_servers-master`. Null if it is not part of a clone. */
  readonly clone: string | null;
  /** The resource agent, e.g. `ocf:ovn:ovndb-servers`. */
  readonly agent: string;
  /** The role as printed, e.g. `Promoted`, `Unpromoted`, `Started`, `Stopped`, `Promoting`. */
  readonly role: string;
  /** The role that `target-role` limits it to, e.g. `Stopped` for a disabled resource. Empty if it is not limited. */
  readonly targetRole: string;
  readonly nodes: readonly string[];
  readonly failed: boolean;
  readonly blocked: boolean;
  readonly managed: boolean;
}

/** The earlier failures of one resource on one node. */
export interface History {
  readonly node: string;
  readonly resource: string;
  readonly failCount: number;
  /**
   * Whether it has failed as often as its `migration-threshold` allows, so that it cannot run on this node until the
   * failures are cleaned up.
   */
  readonly blocked: boolean;
  /** The time of the last failure, as printed. Null if it is not known. */
  readonly lastFailure: string | null;
}

/** A failed action, e.g. `demote` of `ovndb_servers` on node-2: `not running`. */
export interface Failure {
  readonly node: string;
  /** The key of the operation, e.g. `ovndb_servers_demote_0`. */
  readonly key: string;
  readonly task: string;
  /** The number of the call on its node. */
  readonly call: string;
  /** What the action returned, e.g. `not running`, or why it returned nothing, e.g. `Timed Out`. */
  readonly result: string;
  readonly reason: string;
  /** The time of the failure, as printed. */
  readonly at: string;
}

/** Returns the id of the resource whose action failed. */
export const resourceOf = ({ key, task }: Failure): string => key.slice(0, key.lastIndexOf(`_${task}_`));

/** The state of the cluster, as `crm_mon` reports it on one node. */
export interface CrmMon {
  /** A hash that changes with the state, and with the second in which the configuration was last changed. */
  readonly digest: string;
  /** The name of the designated controller, the node that makes the decisions. Null while there is none. */
  readonly dc: string | null;
  /** Whether the partition of this node has quorum. */
  readonly quorate: boolean;
  readonly noQuorumPolicy: string;
  readonly nodes: readonly ClusterNode[];
  readonly instances: readonly Instance[];
  readonly history: readonly History[];
  readonly failures: readonly Failure[];
}

/**
 * Parses the output of `crm_mon -1 --inactive --output-as=xml` of Pacemaker 2.1 (xml/api/crm_mon-2.25.rng):
 * <pacemaker-result> with <summary>, <nodes>, <resources>, <node_attributes>, <node_history>, <failures>.
 * @throws LabError 'source/unreadable'
 */
export function readCrmMon(text: string): CrmMon {
  const root = readXml(text, 'pacemaker-result');
  const summary = child(root, 'summary');
  const dc = child(summary, 'current_dc');
  const attributes = new Map(
    children(child(root, 'node_attributes'), 'node').map((node) => [
      attribute(node, 'name'),
      Object.fromEntries(children(node, 'attribute').map((one) => [attribute(one, 'name'), attribute(one, 'value')])),
    ]),
  );
  return {
    digest: createHash('sha256')
      .update(text.replace(/<last_update [^>]*>|last_updated="[^"]*"/g, ''))
      .digest('hex'),
    dc: isTrue(dc, 'present') ? attribute(dc, 'name') : null,
    quorate: isTrue(dc, 'with_quorum'),
    noQuorumPolicy: attribute(child(summary, 'cluster_options'), 'no-quorum-policy'),
    nodes: children(child(root, 'nodes'), 'node').map((node) => ({
      name: attribute(node, 'name'),
      id: attribute(node, 'id'),
      online: isTrue(node, 'online'),
      isDc: isTrue(node, 'is_dc'),
      status: formatNodeStatus(node),
      attributes: attributes.get(attribute(node, 'name')) ?? {},
    })),
    instances: descendants(child(root, 'resources'), 'resource').map(readInstance),
    history: children(child(root, 'node_history'), 'node').flatMap((node) =>
      children(node, 'resource_history').map((one) => {
        const failCount = parseScore(attribute(one, 'fail-count')) || 0;
        const threshold = parseScore(attribute(one, 'migration-threshold')) || infinity;
        return {
          node: attribute(node, 'name'),
          resource: attribute(one, 'id'),
          failCount,
          blocked: failCount >= threshold,
          lastFailure: attribute(one, 'last-failure') || null,
        };
      }),
    ),
    failures: children(child(root, 'failures'), 'failure').map((one) => ({
      node: attribute(one, 'node'),
      key: attribute(one, 'op_key'),
      task: attribute(one, 'task'),
      call: attribute(one, 'call'),
      result: attribute(one, attribute(one, 'status') === 'complete' ? 'exitstatus' : 'status'),
      reason: attribute(one, 'exitreason'),
      at: attribute(one, 'last-rc-change'),
    })),
  };
}

/** The value of INFINITY in Pacemaker. It is also the fail count of an action that must not be tried again. */
const infinity = 1_000_000;

const parseScore = (text: string): number => (text === 'INFINITY' ? infinity : Number(text));

function readInstance(element: Element): Instance {
  const clone = element.parentNode?.nodeName === 'clone' ? attribute(element.parentNode as Element, 'id') : null;
  return {
    id: attribute(element, 'id'),
    clone,
    agent: attribute(element, 'resource_agent'),
    role: attribute(element, 'role'),
    targetRole: attribute(element, 'target_role'),
    nodes: children(element, 'node').map((node) => attribute(node, 'name')),
    failed: isTrue(element, 'failed'),
    blocked: isTrue(element, 'blocked'),
    managed: isTrue(element, 'managed'),
  };
}

/**
 * Returns the status that the text output of crm_mon shows for a node with these attributes (lib/pengine/pe_output.c of
 * 2.1, `node_text_status`).
 */
function formatNodeStatus(node: Element): string {
  const online = isTrue(node, 'online');
  const pending = isTrue(node, 'pending');
  if (isTrue(node, 'unclean')) return `UNCLEAN (${online ? 'online' : pending ? 'pending' : 'offline'})`;
  if (pending) return 'pending';
  if (isTrue(node, 'standby_onfail') && online) return 'standby (on-fail)';
  if (isTrue(node, 'standby')) {
    if (!online) return 'OFFLINE (standby)';
    return Number(attribute(node, 'resources_running')) > 0 ? 'standby (with active resources)' : 'standby';
  }
  if (isTrue(node, 'maintenance')) return online ? 'maintenance' : 'OFFLINE (maintenance)';
  return online ? 'online' : 'OFFLINE';
}
