import { advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { explain } from '../../../../core/recipes/causes.ts';
import { commitLines, connectionLines, silenceAdvice, silenceWords } from '../daemons/daemon-advice.ts';
import type { Daemon } from '../daemons/daemon-link.ts';
import type { TimedNode } from '../daemons/delays.ts';
import type { FindQuote } from '../daemons/log-quotes.ts';
import type { ChassisSettings } from './settings.ts';
import type { ChassisDaemon, ChassisFault } from './source.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { isOlderRelease, upgradeAdvice } from '../versions.ts';
import { settingLine } from '../../client/probe.ts';

/** A node that is meant to work as a chassis, and is running and connected to its networks. */
export interface ChassisFacts extends TimedNode {
  readonly node: string;
  readonly fault: ChassisFault | null;
  /** Whether the Southbound lists it under its present `system-id`. */
  readonly registered: boolean;
  /** The name of a chassis on this node in the Southbound. Null if there is none. */
  readonly listedAs: string | null;
  /** The `nb_cfg` that it has confirmed, if that is not the last one. */
  readonly lag: number | null;
  /** Null while they are not known. */
  readonly settings: ChassisSettings | null;
  /** Its address on the network of the tunnels. */
  readonly underlay: string | null;
  /** That of its ovn-controller, e.g. `25.03.0`. */
  readonly version?: string | null;
}

export interface ChassisContext {
  /** Name of the lab, for commands. */
  readonly lab: string;
  readonly daemons: Readonly<Record<ChassisDaemon, Daemon & { readonly log: string }>>;
  readonly chassis: readonly ChassisFacts[];
  readonly find: FindQuote;
  /** As the Southbound has it. */
  readonly northdVersion?: string | null;
  /** The addresses of the Southbound for `ovn-remote`, if they are those of its servers. */
  readonly remotes?: string | null;
}

export type ChassisProblem =
  | ChassisFault
  | { readonly is: 'unregistered' | 'unconfigured' | 'older' | 'other-bridge' }
  | { readonly is: 'other-version'; readonly quote: Quote }
  | { readonly is: 'behind'; readonly has: number };

const stale = 'Its flows no longer follow changes of the network.';
const effects = { controller: stale, database: stale, vswitchd: 'The workloads there have no network.' };

/** What is wrong with a chassis, and its repair if the cause is recognised. */
export function explainChassis(
  context: ChassisContext,
  chassis: ChassisFacts,
  problem: ChassisProblem,
): Advice & { readonly message: string } {
  const { lab, daemons, find } = context;
  const { node } = chassis;
  const logged = (patterns: readonly RegExp[]) => explain(find(node, daemons.controller.log, patterns), []);
  switch (problem.is) {
    case 'paused':
      return {
        message: `ovn-controller on ${node} is paused. ${stale}`,
        ...advise(lab, 'Resume it', { do: 'type', node, command: 'ovn-appctl -t ovn-controller debug/resume' }),
      };
    case 'disconnected':
      return {
        message: `ovn-controller on ${node} is not connected to OVN SB. ${stale}`,
        ...logged(connectionLines),
        ...remoteAdvice(context, chassis),
      };
    case 'unregistered':
      return {
        message: `${node} is not registered as a chassis in OVN SB.`,
        ...logged(commitLines),
        ...(nameAdvice(lab, chassis) ?? encapAdvice(context, node)),
      };
    case 'unconfigured':
      return {
        message: `ovn-controller on ${node} lacks the settings of its tunnels. ${stale}`,
        ...logged([/Need to specify/, /Unknown encap|No supported encaps/]),
        ...encapAdvice(context, node),
      };
    case 'other-bridge':
      return {
        message: `ovn-controller on ${node} does not program br-int. ${stale}`,
        ...setting(lab, chassis, 'ovn-bridge', 'br-int', 'the workloads of this lab are on br-int'),
      };
    case 'behind':
      return {
        message: `Changes do not reach the chassis ${node}: its nb_cfg stays at ${problem.has}, behind that of OVN SB.`,
        ...logged([/mismatch with northd version/, ...commitLines]),
        ...remoteAdvice(context, chassis),
      };
    case 'other-version':
      return {
        message: `ovn-controller on ${node} has another version than northd, and waits for the same one. ${stale}`,
        quote: problem.quote,
        ...(isOlderThanNorthd(context, chassis)
          ? upgradeAdvice(lab, 'Upgrade it', node, 'chassis')
          : advise(lab, 'Finish the upgrade. A chassis that is newer than northd can also go on without this check', {
              do: 'type',
              node,
              command: 'ovs-vsctl remove open_vswitch . external_ids ovn-match-northd-version',
            })),
      };
    case 'older':
      return {
        message: `ovn-controller on ${node} has ${chassis.version}, which is older than northd. It drops the flows that it cannot parse, so its workloads can lose traffic.`,
        ...logged([/error parsing (?:actions|match)/]),
        ...upgradeAdvice(lab, 'Upgrade it', node, 'chassis'),
      };
    case 'no-bridge':
      return {
        message: `Open vSwitch on ${node} does not serve the bridge br-int. ${effects.vswitchd}`,
        ...explain(find(node, daemons.vswitchd.log, commitLines), []),
      };
    case 'stopped':
    case 'failing':
    case 'frozen':
    case 'silent': {
      const daemon = daemons[problem.of];
      const name = problem.of === 'database' ? 'The database of Open vSwitch' : daemon.program;
      return {
        message: `${name} on ${node} ${silenceWords[problem.is]}. ${effects[problem.of]}`,
        ...silenceAdvice({ lab, node, daemon, quote: (patterns) => find(node, daemon.log, patterns) }, problem.is),
      };
    }
  }
}

function setting(lab: string, { node, settings }: ChassisFacts, key: string, right: string, why: string): Advice {
  const command = settingLine(key, right);
  return advise(lab, `Its ${key} is ${settings?.get(key) ?? 'not set'}, but ${why}. Set it`, {
    do: 'type',
    node,
    command,
  });
}

/**
 * Null unless the node lacks the settings of its tunnels, or they end at another address than the one on their network.
 */
export function encapAdvice({ lab, chassis }: ChassisContext, node: string): Advice | null {
  const one = chassis.find((each) => each.node === node);
  if (one?.settings == null || one.underlay === null) return null;
  if (one.settings.get('ovn-encap-ip')?.split(',').includes(one.underlay) !== true)
    return setting(lab, one, 'ovn-encap-ip', one.underlay, `its address on ${lab}-underlay is ${one.underlay}`);
  return one.settings.get('ovn-encap-type')?.includes('geneve') === true
    ? null
    : setting(lab, one, 'ovn-encap-type', 'geneve', 'the tunnels of this lab use geneve');
}

/** By their releases, e.g. 23.03 and 25.03. False unless both are known. */
export const isOlderThanNorthd = ({ northdVersion }: ChassisContext, { version }: ChassisFacts): boolean =>
  isOlderRelease(version, northdVersion);

/**
 * The line by which a chassis with `ovn-match-northd-version` has said that it waits, since its last start and for this
 * northd (ovn-controller(8)).
 */
export function versionMismatch(
  { find, daemons, northdVersion }: ChassisContext,
  { node, settings }: ChassisFacts,
): Quote | null {
  if (settings?.get('ovn-match-northd-version') !== 'true' || northdVersion == null) return null;
  const last = find(node, daemons.controller.log, [/mismatch with northd version|OVN internal version is/]);
  return last?.text.endsWith(`mismatch with northd version - ${northdVersion}`) === true ? last : null;
}

/** The old row keeps the tunnel's address, so a chassis cannot register under a new name. */
function nameAdvice(lab: string, one: ChassisFacts): Advice | null {
  return one.listedAs === null
    ? null
    : setting(lab, one, 'system-id', one.listedAs, `OVN SB lists it as ${one.listedAs}`);
}

/** Null unless the Southbound has addresses that this chassis lacks. Those of a chassis that works count first. */
function remoteAdvice({ lab, chassis, remotes }: ChassisContext, one: ChassisFacts): Advice | null {
  const works = ({ fault, registered, lag }: ChassisFacts) => fault === null && registered && lag === null;
  const working = chassis.find(works)?.settings?.get('ovn-remote');
  const right = working ?? remotes ?? undefined;
  const own = one.settings?.get('ovn-remote')?.split(',') ?? [];
  if (right === undefined || one.settings === null || right.split(',').every((remote) => own.includes(remote)))
    return null;
  return setting(
    lab,
    one,
    'ovn-remote',
    `"${right}"`,
    working === undefined ? 'the servers of OVN SB have other addresses' : 'the chassis that work have other addresses',
  );
}
