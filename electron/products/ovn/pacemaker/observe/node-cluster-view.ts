import { LabError } from '../../../../../shared/errors.ts';
import { parseCib, type Cib } from './cib.ts';
import {
  parseCfgtool,
  parseCorosyncNodes,
  parseQuorumtool,
  type CfgtoolStatus,
  type ConfiguredNode,
  type QuorumtoolStatus,
} from './corosync.ts';
import { parseCrmMon, type CrmMon } from './crm-mon.ts';
import { parsePlacementScores, type PlacementScores } from './scores.ts';

/** The two daemons of a node of a Pacemaker cluster. */
export type ClusterDaemon = 'corosync' | 'pacemaker';

/**
 * One node's view of its Pacemaker cluster. A part is null if its program does not run or its output could not be read.
 */
export interface NodeClusterView {
  /** All IPv4 addresses on the node's interfaces. */
  readonly addresses: readonly string[];
  /** The nodes in its `corosync.conf`, which exists even while Corosync is stopped. Empty if there is no such file. */
  readonly configuredNodes: readonly ConfiguredNode[];
  /** Services that were never started on the node. The last one that a deploy starts is `ovn-controller`. */
  readonly unstartedServices: readonly string[];
  readonly corosync: QuorumtoolStatus | null;
  readonly links: CfgtoolStatus | null;
  readonly pacemaker: CrmMon | null;
  /**
   * The daemons that do not run, according to the node. A daemon that is neither here nor in `unresponsiveDaemons` has
   * responded, or it is unknown whether it runs.
   */
  readonly stoppedDaemons: readonly ClusterDaemon[];
  /** Daemons that run but did not respond, because they are starting or hang, or because the machine is busy. */
  readonly unresponsiveDaemons: readonly ClusterDaemon[];
  /** The configuration that Pacemaker has on disk. Only set while Pacemaker does not respond. */
  readonly storedCib: Cib | null;
}

/** The data from which Pacemaker decides where to run resources. */
export interface PlacementInputs {
  readonly cib: Cib | null;
  readonly scores: PlacementScores | null;
}

/**
 * Parses the response of `cluster-state`, a service in the node image that runs the cluster's tools, to the request
 * `state`.
 */
export function parseNodeClusterView(report: string): NodeClusterView {
  const parts = splitClusterStateReport(report);
  // The tool's exit code is not checked, because it only says whether there is a quorum.
  const quorumtool = parts.get('corosync-quorumtool')?.text ?? '';
  const corosync = quorumtool.startsWith('Quorum information') ? parseQuorumtool(quorumtool) : null;
  const pacemaker = parsePart(parts, 'crm_mon', parseCrmMon);
  return {
    addresses: readAddresses(getReportPartText(parts, 'addresses') ?? ''),
    configuredNodes: parseCorosyncNodes(getReportPartText(parts, 'corosync-conf') ?? ''),
    unstartedServices: readUnstarted(getReportPartText(parts, 'down') ?? ''),
    corosync,
    links: parsePart(parts, 'corosync-cfgtool', parseCfgtool),
    pacemaker,
    ...classifyDaemons(parts, corosync !== null, pacemaker !== null),
    storedCib: parsePart(parts, 'cib-stored', parseCib),
  };
}

/** The exit codes of timeout(1) for a tool that did not finish in time. */
const timeoutExitCodes: readonly (number | undefined)[] = [124, 137];

/**
 * Determines which daemons do not run (`stoppedDaemons`), and which run but do not respond (`unresponsiveDaemons`). For
 * a daemon without a response, the exit code of its tool decides.
 * - No exit code: the daemon is stopped, because `cluster-state` only queries daemons that run.
 * - A timeout: the daemon is unresponsive.
 * - Another failure proves little, because older node images also query stopped daemons. Only Pacemaker then counts as
 *   unresponsive, and only if Corosync, which starts first, has responded.
 */
function classifyDaemons(
  parts: ReadonlyMap<string, ReportPart>,
  hasCorosyncResponded: boolean,
  hasPacemakerResponded: boolean,
): Pick<NodeClusterView, 'stoppedDaemons' | 'unresponsiveDaemons'> {
  const exitCodes = { corosync: parts.get('corosync-quorumtool')?.code, pacemaker: parts.get('crm_mon')?.code };
  const daemonsWithoutResponse: ClusterDaemon[] = [
    ...(hasCorosyncResponded ? [] : (['corosync'] as const)),
    ...(hasPacemakerResponded ? [] : (['pacemaker'] as const)),
  ];
  return {
    stoppedDaemons: daemonsWithoutResponse.filter((daemon) => exitCodes[daemon] === undefined),
    unresponsiveDaemons: daemonsWithoutResponse.filter(
      (daemon) =>
        timeoutExitCodes.includes(exitCodes[daemon]) ||
        (daemon === 'pacemaker' && hasCorosyncResponded && exitCodes.pacemaker !== undefined),
    ),
  };
}

/** Parses the response of `cluster-state` to the request `why`. */
export function parsePlacementInputs(report: string): PlacementInputs {
  const parts = splitClusterStateReport(report);
  return {
    cib: parsePart(parts, 'cibadmin', parseCib),
    scores: parsePart(parts, 'crm_simulate', parsePlacementScores),
  };
}

/**
 * Parses the output of `ip -4 -o address show` of iproute2: one line for each address, e.g.
 * `2: eth0 inet 172.28.31.11/24 brd …`.
 */
function readAddresses(text: string): readonly string[] {
  return [...text.matchAll(/ inet ([0-9.]+)/g)].map(([, address = '']) => address);
}

/**
 * Returns the services that have a file that keeps runit from starting them, e.g. `/etc/service/ovn-controller/down`.
 * OVN's services remove theirs on their first start.
 */
function readUnstarted(text: string): readonly string[] {
  return [...text.matchAll(/^\/etc\/service\/([^/]+)\/down$/gm)].map(([, service = '']) => service);
}

/** Parses the output of a tool. Returns null if the tool failed or printed something else. */
function parsePart<T>(parts: ReadonlyMap<string, ReportPart>, name: string, read: (text: string) => T): T | null {
  const text = getReportPartText(parts, name);
  if (text === null) return null;
  try {
    return read(text);
  } catch (error) {
    if (error instanceof LabError && error.code === 'source/unreadable') return null;
    throw error;
  }
}

/** The output of one tool in the report of a node. */
interface ReportPart {
  readonly text: string;
  /** The exit code of the tool; 124 if it timed out (timeout(1)). */
  readonly code: number;
}

/**
 * Splits a report from `cluster-state` into its parts, by name. Each is a line `=== NAME`, the output, and
 * `=== end CODE`. A part without an end is left out, because the node stopped while writing it.
 */
export function splitClusterStateReport(report: string): ReadonlyMap<string, ReportPart> {
  const parts = new Map<string, ReportPart>();
  for (const [, name = '', text = '', code = ''] of report.matchAll(/^=== ([a-z_-]+)\n([\s\S]*?)=== end ([0-9]+)$/gm)) {
    parts.set(name, { text, code: Number(code) });
  }
  return parts;
}

/** Returns the output in a part, or null if the part is missing or its tool failed. */
export function getReportPartText(parts: ReadonlyMap<string, ReportPart>, name: string): string | null {
  const part = parts.get(name);
  return part?.code === 0 ? part.text : null;
}
