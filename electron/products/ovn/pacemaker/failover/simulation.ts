import type { Element } from '@xmldom/xmldom';
import { parseScoreValue } from '../observe/scores.ts';
import {
  xmlAttribute,
  xmlChild,
  xmlChildren,
  xmlDescendants,
  isXmlAttributeTrue,
  parsePacemakerXml,
} from '../observe/xml.ts';
import type { ClusterQueryResult } from './cluster-query.ts';

/** The role of a resource on a node that is online. */
export interface ResourcePlacement {
  readonly resource: string;
  readonly node: string;
  /** The role as printed, e.g. `Promoted` or `Started`. */
  readonly role: string;
}

/** The parsed output of `crm_simulate`: what Pacemaker's scheduler would do, if every action succeeds. */
export interface CrmSimulation {
  /** The placement before the scheduler's actions, without the nodes that fail. */
  readonly placementsBefore: readonly ResourcePlacement[];
  readonly placementsAfter: readonly ResourcePlacement[];
  /** The nodes that the scheduler would fence first. */
  readonly fencingTargets: readonly string[];
  /**
   * The nodes with the highest promotion score. If there are several, the order of the instances decides which is
   * promoted.
   */
  readonly topScoringNodes: readonly string[];
  /**
   * The scheduler's errors and warnings, errors first, each once and without the name of the function that logged it.
   */
  readonly errorsAndWarnings: readonly string[];
}

/**
 * Returns the arguments of a command that simulates the failure of these nodes in the CIB on stdin. It contacts no
 * daemon. The quorum stays as it is in the CIB.
 */
export const buildCrmSimulateArgv = (failedNodes: readonly string[]): readonly string[] => [
  ...['crm_simulate', '--xml-pipe', '--simulate', '--show-scores', '-VV', '--output-as=xml'],
  ...failedNodes.map((node) => `--node-fail=${node}`),
];

/**
 * Parses the output of the command from {@link buildCrmSimulateArgv} in Pacemaker 2.1 (xml/api/crm_simulate-2.25.rng).
 * Lines on stderr look like `(schedule_fencing_and_shutdowns) warning: Node node-2 is unclean but cannot be fenced`.
 * @throws LabError 'source/unreadable'
 */
export function parseCrmSimulation(
  { stdout, stderr }: ClusterQueryResult,
  failedNodes: readonly string[],
): CrmSimulation {
  const root = parsePacemakerXml(stdout, 'pacemaker-result');
  const scores = xmlDescendants(root, 'promotion_score')
    .map((one) => ({ node: xmlAttribute(one, 'node'), score: parseScoreValue(xmlAttribute(one, 'score')) }))
    .filter(({ node }) => node !== '' && !failedNodes.includes(node));
  const highestScore = Math.max(...scores.map(({ score }) => score));
  const listMessagesOfLevel = (level: string) =>
    [...stderr.matchAll(new RegExp(`^\\(\\w+\\)\\s+${level}: ([^|\\n]+)`, 'gm'))].map(([, text = '']) => text.trim());
  return {
    placementsBefore: listPlacements(xmlChild(root, 'cluster_status'), failedNodes),
    placementsAfter: listPlacements(xmlChild(root, 'revised_cluster_status'), failedNodes),
    fencingTargets: xmlDescendants(root, 'fencing_action')
      .filter((one) => xmlAttribute(one, 'op') !== 'on')
      .map((one) => xmlAttribute(one, 'target')),
    topScoringNodes: scores.filter(({ score }) => score === highestScore).map(({ node }) => node),
    errorsAndWarnings: [...new Set([...listMessagesOfLevel('error'), ...listMessagesOfLevel('warning')])].filter(
      (text) => !routineMessagePattern.test(text),
    ),
  };
}

/** Matches what the scheduler logs about every failed node, even if the failover works. */
const routineMessagePattern =
  /^Blind faith|is unclean(?::|$)|is unrunnable|will be fenced|^Scheduling node|^Unexpected result/;

/**
 * Lists the resources on online nodes. Failed nodes are filtered out, because an unmanaged resource is still listed on
 * them.
 */
function listPlacements(clusterStatus: Element | null, failedNodes: readonly string[]): readonly ResourcePlacement[] {
  const onlineNodes = xmlChildren(xmlChild(clusterStatus, 'nodes'), 'node')
    .filter((node) => isXmlAttributeTrue(node, 'online'))
    .map((node) => xmlAttribute(node, 'name'));
  return xmlDescendants(xmlChild(clusterStatus, 'resources'), 'resource').flatMap((one) =>
    xmlChildren(one, 'node')
      .map((node) => ({
        resource: xmlAttribute(one, 'id'),
        node: xmlAttribute(node, 'name'),
        role: xmlAttribute(one, 'role'),
      }))
      .filter(({ node }) => onlineNodes.includes(node) && !failedNodes.includes(node)),
  );
}
