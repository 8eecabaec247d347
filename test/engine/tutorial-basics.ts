import { retryInNode } from './recipe-rows.ts';

/**
 * Checks the features that OVN tutorials need and in which engines differ: network namespaces, IPv6, and the provider
 * network. The lab must be an OVN lab with `namespaces=true`.
 */
export async function expectTutorialBasics(lab: string): Promise<void> {
  const steps = [
    ['node-1', 'ovs-vsctl add-br br-ex -- add-port br-ex provider'],
    ['node-1', 'ip netns add guest'],
    ['node-1', 'ip link add out up type veth peer name in netns guest && ovs-vsctl add-port br-ex out'],
    ['node-1', 'ip -n guest link set in up && ip -n guest address add fd07::1/64 dev in nodad'],
    ['node-2', 'ip address add fd07::2/64 dev provider nodad'],
    ['node-2', "setsid -f socat TCP6-LISTEN:80,fork SYSTEM:'head -c 100000 /dev/zero' >/dev/null 2>&1 </dev/null"],
    ['node-1', 'test $(ip netns exec guest socat -T5 -u TCP:[fd07::2]:80,connect-timeout=5 - | wc -c) = 100000'],
  ] as const;
  for (const [node, line] of steps) await retryInNode(lab, node, line);
}
