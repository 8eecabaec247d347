import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { UnsupportedFeature } from '../specs.ts';

/** Reads the packet filter of this machine. Tests pass their own. */
export interface PacketFilter {
  /**
   * Returns the kernel setting `bridge-nf-call-iptables`, or null if there is none. It is `1` if iptables also filters
   * packets between ports of the same bridge.
   */
  readBridgeFilterSetting(): Promise<string | null>;
  /** Output of `iptables -S`; null without permission or without iptables. */
  readIptablesRules(): Promise<string | null>;
  /** Checks whether Podman keeps its rules in an nftables table. It creates them along with its first network. */
  usesNftables(): Promise<boolean>;
}

/** Runs a program and returns its stdout, or null if it fails. */
async function readCommandOutput(program: string, ...args: readonly string[]): Promise<string | null> {
  const env = { ...process.env, PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
  return promisify(execFile)(program, args, { env, timeout: 2000 }).then(
    ({ stdout }) => stdout,
    () => null,
  );
}

const localPacketFilter: PacketFilter = {
  readBridgeFilterSetting: () => readFile('/proc/sys/net/bridge/bridge-nf-call-iptables', 'utf8').catch(() => null),
  readIptablesRules: () => readCommandOutput('iptables', '-S'),
  usesNftables: async () =>
    (await readCommandOutput('nft', 'list', 'tables'))?.includes('table inet netavark') === true,
};

/** Matches a rule from {@link collectChainRules} that accepts traffic between all Podman bridges. */
const acceptBetweenBridgesPattern = /^(-i podman\+ )?(-o podman\+ )?-j ACCEPT$/m;
/** Matches a rule from {@link collectChainRules} that accepts all traffic from Podman bridges. */
const acceptOutgoingPattern = /^(-i podman\+ )?-j ACCEPT$/m;

/**
 * Collects the rules of a chain and of the chains that it jumps to unconditionally, such as DOCKER-USER. Chain names
 * and comments are stripped, so `-A FORWARD -i podman+ -j ACCEPT` becomes `-i podman+ -j ACCEPT`.
 */
function collectChainRules(allRules: string, chain: string): string {
  const rulePrefix = `-A ${chain} `;
  const chainLines = allRules.split('\n').filter((line) => line.startsWith(rulePrefix));
  const rules = chainLines.map((line) =>
    line.slice(rulePrefix.length).replace(/-m comment --comment ("(\\.|[^"\\])*"|\S+) /, ''),
  );
  // The recursion terminates because iptables rejects loops of jumps.
  const targetChains = rules.flatMap((rule) => /^-j (\S+)$/.exec(rule)?.[1] ?? []);
  return [...rules, ...targetChains.map((targetChain) => collectChainRules(allRules, targetChain))].join('\n');
}

/**
 * Detects whether this machine's firewall drops the traffic of Podman nodes. Docker sets the policy of the FORWARD
 * chain to DROP. Rootless Podman is not affected, because its bridges are in a separate network namespace. For rootful
 * Podman, the effect depends on how netavark (Podman's network backend) stores its rules.
 * - With iptables, netavark accepts the traffic of its networks, but not of internal ones, which are all networks of
 *   a closed lab. If iptables also filters bridged packets, these networks do not work.
 * - With nftables (Debian 13, Fedora 41), netavark has a table of its own. Packets that it accepts are still dropped by
 *   FORWARD, so nodes cannot reach external networks either (github.com/containers/netavark issue 977).
 * @returns at most one problem, with the `missingAbilities` that nodes lose. If the rules cannot be read, it is only a
 *   warning
 */
export async function detectForwardingProblems(
  filter: PacketFilter = localPacketFilter,
): Promise<readonly UnsupportedFeature[]> {
  const [bridgeFilterSetting, usesNftables] = await Promise.all([
    filter.readBridgeFilterSetting(),
    filter.usesNftables(),
  ]);
  const filtersBridges = bridgeFilterSetting?.trim() === '1';
  if (!filtersBridges && !usesNftables) return [];
  const allRules = await filter.readIptablesRules();
  if (allRules === null) {
    const message = 'The packet filter of this machine might drop traffic of Podman nodes.';
    return [{ missingAbilities: [], message, why: 'Only root can read its rules.', fix: '' }];
  }
  if (!/^-P FORWARD DROP$/m.test(allRules)) return [];
  const forwardRules = collectChainRules(allRules, 'FORWARD');
  const dropsOutgoing = usesNftables && !acceptOutgoingPattern.test(forwardRules);
  const dropsBetweenNodes = filtersBridges && !acceptBetweenBridgesPattern.test(forwardRules);
  if (!dropsOutgoing && !dropsBetweenNodes) return [];
  const policyExplanation = 'Docker sets the policy of the FORWARD chain to DROP, which also affects Podman.';
  const sudo = process.geteuid?.() === 0 ? '' : 'sudo ';
  const formatAcceptCommand = (rule: string) => `${sudo}iptables -I FORWARD ${rule} -j ACCEPT`;
  if (dropsOutgoing)
    return [
      {
        missingAbilities: dropsBetweenNodes ? ['downloads', 'traffic', 'internal-traffic'] : ['downloads'],
        message: 'The packet filter of this machine drops traffic of Podman nodes.',
        why: `${policyExplanation} Nodes cannot reach ${dropsBetweenNodes ? 'each other, or ' : ''}other networks, e.g. to download packages or images.`,
        fix: `${formatAcceptCommand('-i podman+')} && ${formatAcceptCommand('-o podman+ -m conntrack --ctstate RELATED,ESTABLISHED')}`,
      },
    ];
  return [
    {
      missingAbilities: ['internal-traffic'],
      message: 'The packet filter of this machine drops traffic between Podman nodes.',
      why: `${policyExplanation} The nodes of a closed lab cannot reach each other, and tunnels carry no traffic.`,
      fix: formatAcceptCommand('-i podman+ -o podman+'),
    },
  ];
}
