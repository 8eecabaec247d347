import { actionRemedy, advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { adviseUnknownCause, explainError } from '../../../../core/recipes/causes.ts';
import {
  adviseClusterStateReset,
  commitLogPatterns,
  connectionLogPatterns,
  adviseUnresponsiveDaemon,
  staleServerPattern,
  unresponsiveReasonTexts,
} from '../daemons/daemon-advice.ts';
import type { ChassisContext, ChassisFacts } from './facts.ts';
import type { ChassisFault } from './source.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { isOlderRelease, upgradeAdvice } from '../versions.ts';
import { suggestSettingsRepair, type BrokenPart } from './settings-repair.ts';

/**
 * A problem of a chassis. A `ChassisFault` is a fault of its daemons: ovn-controller is `paused` or `disconnected`,
 * Open vSwitch has `no-bridge`, or a daemon is `stopped`, `failing`, `frozen` or `silent`.
 */
export type ChassisProblem =
  | ChassisFault
  // Its Open vSwitch has none of OVN's settings.
  | { readonly kind: 'wiped' }
  // The Southbound does not list the chassis.
  | { readonly kind: 'unregistered' }
  // Its tunnel settings are missing or invalid.
  | { readonly kind: 'unconfigured' }
  // Its tunnels have the address of the chassis on `owner`.
  | { readonly kind: 'taken-address'; readonly owner: string }
  // It runs an older release than northd.
  | { readonly kind: 'older' }
  // It programs a bridge other than br-int.
  | { readonly kind: 'other-bridge' }
  // It waits for a northd of its own version.
  | { readonly kind: 'other-version'; readonly quote: Quote }
  // Changes do not reach it. `confirmedCfg` is the last `nb_cfg` that it has confirmed.
  | { readonly kind: 'behind'; readonly confirmedCfg: number };

const staleFlowsEffect = 'Its flows no longer follow changes of the network.';
const effectsByDaemon = {
  controller: staleFlowsEffect,
  database: staleFlowsEffect,
  vswitchd: 'The workloads there have no network.',
};

/**
 * Returns the warning for a problem of a chassis: its message, a quote from a log, and a repair if the cause is
 * recognised.
 */
export function explainChassis(
  context: ChassisContext,
  chassis: ChassisFacts,
  problem: ChassisProblem,
): Advice & { readonly message: string } {
  const { labName, labNodes, daemons, findQuote } = context;
  const { node } = chassis;
  const quoteAndAdvise = (patterns: readonly RegExp[], repair: Advice | null): Advice => {
    const quote = findQuote(node, daemons.controller.log, patterns);
    return { ...(repair ?? adviseUnknownCause()), ...(quote !== null && { quote }) };
  };
  const suggestRepair = (brokenPart: BrokenPart) => suggestSettingsRepair(context, node, brokenPart);
  switch (problem.kind) {
    case 'wiped':
      return {
        message: `Open vSwitch on ${node} has lost all settings of OVN, as after the loss of its database conf.db. The node no longer works as a chassis.`,
        ...advise(labName, 'Restore them, and its workloads', actionRemedy('restore-chassis', node)),
      };
    case 'paused':
      return {
        message: `ovn-controller on ${node} is paused. ${staleFlowsEffect}`,
        ...adviseCommand(labName, 'Resume it', node, 'ovn-appctl -t ovn-controller debug/resume'),
      };
    case 'disconnected': {
      const remoteRepair = suggestRepair('connection');
      const advice = () => adviseClusterStateReset(labName, node, 'ovn-controller', 'sb');
      const quote = findQuote(node, daemons.controller.log, [staleServerPattern, ...connectionLogPatterns]);
      return {
        message: `ovn-controller on ${node} is not connected to OVN SB. ${staleFlowsEffect}`,
        ...(remoteRepair === null
          ? explainError(quote, [{ pattern: staleServerPattern, advice }])
          : quoteAndAdvise(connectionLogPatterns, remoteRepair)),
      };
    }
    case 'unregistered':
      return {
        message: `${node} is not registered as a chassis in OVN SB.`,
        ...quoteAndAdvise(commitLogPatterns, suggestRepair('other') ?? suggestRepair('tunnels')),
      };
    case 'unconfigured':
      return {
        message: `ovn-controller on ${node} lacks the settings of its tunnels. ${staleFlowsEffect}`,
        ...quoteAndAdvise([/Need to specify/, /Unknown encap|No supported encaps/], suggestRepair('other')),
      };
    case 'taken-address':
      return {
        message: `ovn-controller on ${node} has the tunnel address of ${problem.owner}, which OVN SB allows only once.`,
        ...quoteAndAdvise(commitLogPatterns, suggestRepair('tunnels')),
      };
    case 'other-bridge':
      return {
        message: `ovn-controller on ${node} does not program br-int. ${staleFlowsEffect}`,
        ...suggestRepair('other'),
      };
    case 'behind':
      return {
        message: `Changes do not reach the chassis ${node}: its nb_cfg stays at ${problem.confirmedCfg}, behind that of OVN SB.`,
        ...quoteAndAdvise(
          [/mismatch with northd version/, ...commitLogPatterns, /\|rconn\b.*\|WARN\|/],
          suggestRepair('connection'),
        ),
      };
    case 'other-version':
      return {
        message: `ovn-controller on ${node} has another version than northd, and waits for the same one. ${staleFlowsEffect}`,
        quote: problem.quote,
        ...(isOlderThanNorthd(context, chassis)
          ? upgradeAdvice(labName, 'Upgrade it', node, 'chassis')
          : adviseCommand(
              labName,
              'Finish the upgrade. A chassis that is newer than northd can also go on without this check',
              node,
              'ovs-vsctl remove open_vswitch . external_ids ovn-match-northd-version',
            )),
      };
    case 'older':
      return {
        message: `ovn-controller on ${node} has ${chassis.version}, which is older than northd. It drops the flows that it cannot parse, so its workloads can lose traffic.`,
        ...quoteAndAdvise([/error parsing (?:actions|match)/], upgradeAdvice(labName, 'Upgrade it', node, 'chassis')),
      };
    case 'older-openflow':
      return {
        message: `The bridge br-int on ${node} does not allow OpenFlow 1.5, which ovn-controller needs. ${effectsByDaemon.controller}`,
        ...advise(labName, 'Allow all versions', {
          do: 'type',
          node,
          command: 'ovs-vsctl clear bridge br-int protocols',
        }),
      };
    case 'no-bridge':
      return {
        message: `Open vSwitch on ${node} does not serve the bridge br-int. ${effectsByDaemon.vswitchd}`,
        ...adviseUnknownCause(),
      };
    case 'stopped':
    case 'failing':
    case 'frozen':
    case 'silent': {
      const daemon = daemons[problem.daemon];
      const name = problem.daemon === 'database' ? 'The database of Open vSwitch' : daemon.program;
      return {
        message: `${name} on ${node} ${unresponsiveReasonTexts[problem.kind]}. ${effectsByDaemon[problem.daemon]}`,
        ...adviseUnresponsiveDaemon(
          {
            lab: labName,
            nodes: labNodes,
            node,
            daemon,
            findQuote: (patterns) => findQuote(node, daemon.log, patterns),
          },
          problem.kind,
        ),
      };
    }
  }
}

/** Returns advice whose remedy is to type a shell command on a node. */
function adviseCommand(labName: string, instruction: string, node: string, command: string): Advice {
  return advise(labName, instruction, { do: 'type', node, command });
}

/** Whether the chassis runs an older release than northd, e.g. 23.03 against 25.03. False unless both are known. */
export const isOlderThanNorthd = ({ northdVersion }: ChassisContext, { version }: ChassisFacts): boolean =>
  isOlderRelease(version, northdVersion);

/**
 * Finds the log line in which a chassis with `ovn-match-northd-version` reports that it waits for a matching version
 * (ovn-controller(8)). The line must be about the current northd, and newer than `OVN internal version is`, which
 * ovn-controller logs when it starts.
 */
export function findVersionMismatchLine(
  { findQuote, daemons, northdVersion }: ChassisContext,
  { node, settings }: ChassisFacts,
): Quote | null {
  if (settings?.get('ovn-match-northd-version') !== 'true' || northdVersion == null) return null;
  const lastVersionLine = findQuote(node, daemons.controller.log, [
    /mismatch with northd version|OVN internal version is/,
  ]);
  const isAboutCurrentNorthd =
    lastVersionLine?.text.endsWith(`mismatch with northd version - ${northdVersion}`) === true;
  return isAboutCurrentNorthd ? lastVersionLine : null;
}
