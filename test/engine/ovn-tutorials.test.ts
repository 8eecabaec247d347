import { afterAll, beforeAll, describe, expect, it, onTestFailed } from 'vitest';
import type { PacketTrace } from '../../shared/network/trace.ts';
import { quorateJson, buildCli, inspectWithCli, quorate } from './quorate.ts';

const lab = `tutorial-${process.pid}`;

beforeAll(buildCli, 300_000);

const attempt = (node: number, script: string) =>
  quorate('exec', '-n', lab, `node-${node}`, '--', 'bash', '-eo', 'pipefail', '-c', script);

async function on(node: number, script: string): Promise<string> {
  const { exitCode, stdout, stderr } = await attempt(node, script);
  expect(exitCode, `${script}\n${stdout}${stderr}`).toBe(0);
  return stdout.trim();
}

function useLab(recipe: string, ...settings: readonly string[]): void {
  const set = ['demo=false', ...settings].flatMap((one) => ['--set', one]);
  beforeAll(async () => {
    const { exitCode, stderr } = await quorate('deploy', recipe, '--name', lab, '--nodes', '2', ...set);
    expect(exitCode, stderr).toBe(0);
  }, 600_000);
  afterAll(() => quorate('destroy', lab, '--yes'), 240_000);
}

const serve = `sh -c 'truncate -s 1000000 /srv/index.html; setsid -f python3 -m http.server -b :: -d /srv 80 >/dev/null 2>&1'`;
const download = (address: string) =>
  `curl -sSf -m 10 --retry 4 --retry-all-errors -o /dev/null -w '%{size_download}' http://${address}/`;
const whole = '1000000';

/**
 * Two ports with DHCP and IPv6 behind a router, whose provider network has the VLAN 7. `blue` has a floating address on
 * its own node.
 */
const network = `
  dhcp=$(ovn-nbctl create dhcp_options cidr=10.5.0.0/24 options='server_id=10.5.0.1 server_mac="0a:00:00:00:00:01" lease_time=600'"$router")
  ovn-nbctl ls-add inner -- ls-add outer -- lr-add r
  for one in red:11 blue:12; do
    ovn-nbctl lsp-add inner \${one%:*} -- lsp-set-dhcpv4-options \${one%:*} $dhcp \\
      -- lsp-set-addresses \${one%:*} "0a:00:00:00:00:\${one#*:} 10.5.0.\${one#*:} fd05::\${one#*:}"
  done
  ovn-nbctl lrp-add r r-inner 0a:00:00:00:00:01 10.5.0.1/24 -- lrp-add r r-outer 0a:00:00:00:00:02 198.18.0.1/24
  for one in inner outer; do
    ovn-nbctl lsp-add $one $one-r -- set logical_switch_port $one-r type=router addresses=router options:router-port=r-$one
  done
  ovn-nbctl lsp-add outer uplink -- set logical_switch_port uplink type=localnet addresses=unknown tag_request=7 options:network_name=phys
  ovn-nbctl lrp-set-gateway-chassis r-outer node-1
  ovn-nbctl --wait=hv lr-nat-add r dnat_and_snat 198.18.0.12 10.5.0.12 blue 0a:00:00:00:00:03`;

const internalPort = `ovs-vsctl add-port br-int red -- set interface red type=internal mac='"0a:00:00:00:00:11"' external_ids:iface-id=red`;
const plugPair = `ip link set blue-out up; ovs-vsctl add-port br-int blue-out -- set interface blue-out external_ids:iface-id=blue`;
const providerBridge = 'ovs-vsctl add-br br-ex; ovs-vsctl add-port br-ex provider';

async function traced(...words: readonly string[]) {
  const { stdout } = await quorate('trace', lab, ...words, '--send', '--json');
  const { verdict, sent, headline, simulation } = JSON.parse(stdout) as PacketTrace;
  onTestFailed(() => console.info(`${headline}\n${simulation?.node}$ ${simulation?.command}\n${simulation?.output}`));
  return [verdict, sent?.arrived ?? sent?.text];
}

describe('a lab with the usual privileges', () => {
  useLab('ovn-raft');

  it('names the setting for namespaces, and the spare interface', async () => {
    const { exitCode, stderr } = await attempt(1, 'sudo ip netns add vm');
    expect([exitCode === 0, stderr]).toEqual([false, expect.stringContaining('--set namespaces=true')]);
    expect((await attempt(1, 'ovs-vsctl add-port br-int eth1')).stderr).toContain('is called provider');
  });

  it('has DHCP, IPv6, tcpdump, and TCP over a veth pair', async () => {
    await on(1, `${network}; ${internalPort}; timeout 40 dhclient red; ip address add fd05::11/64 dev red nodad`);
    await on(2, `ip link add blue address 0a:00:00:00:00:12 type veth peer name blue-out; ${plugPair}`);
    await on(2, `timeout 40 dhclient blue; ip address add fd05::12/64 dev blue nodad; ${serve}`);
    expect([await on(1, download('10.5.0.12')), await on(1, download('[fd05::12]'))]).toEqual([whole, whole]);
    expect(await on(1, 'ping -qc 15 -i 0.2 10.5.0.12 & timeout 20 tcpdump -nc 2 -i red icmp')).toContain('echo reply');
    await on(1, 'nc -z 10.5.0.12 80; ncat -z fd05::12 80');
    expect(await traced('blue', 'red')).toEqual(['works', true]);
  });

  it('gives an interface its ARP back when it leaves its bridge', async () => {
    expect(await on(2, 'ip link show blue-out')).toContain('NOARP');
    expect(await on(2, 'ovs-vsctl del-port blue-out; ip link show blue-out')).not.toContain('NOARP');
  });

  it('joins provider bridges, also after a restart and a cut', async () => {
    const address = (node: number) => `ip address replace 198.19.0.${node}/24 dev br-ex; ip link set br-ex up`;
    for (const node of [1, 2]) await on(node, `${providerBridge}; ${address(node)}`);
    expect(await on(1, download('198.19.0.2'))).toBe(whole);
    expect(await on(1, 'ping -c 3 -i 0.2 198.19.0.2')).not.toMatch(/DUP|duplicates/);
    for (const verb of ['kill', 'start']) await quorateJson(verb, lab, 'node-1');
    await on(1, `wait-for /sys/class/net/br-ex /sys/class/net/provider; ovs-ofctl show br-ex; ${address(1)}`);
    expect(await on(1, download('198.19.0.2'))).toBe(whole);
    for (const verb of ['cut', 'restore']) await quorateJson(verb, lab, 'node-2');
    expect(await on(1, download('198.19.0.2'))).toBe(whole);
  });
});

describe.each(['ovn-raft', 'microovn', 'ovn-pacemaker'])('%s with namespaces', (recipe) => {
  useLab(recipe, 'namespaces=true');

  it('connects an internal port and a veth pair in namespaces', async () => {
    await on(1, `router=' router=10.5.0.1'; ${network}; ${internalPort}; ip netns add red; ip link set red netns red`);
    await on(1, 'timeout 40 ip netns exec red dhclient red; ip -n red address add fd05::11/64 dev red nodad');
    await on(2, `ip netns add blue; ip link add blue-out type veth peer name eth0 netns blue; ${plugPair}`);
    await on(2, 'ip -n blue link set eth0 address 0a:00:00:00:00:12; timeout 40 ip netns exec blue dhclient eth0');
    await on(2, `ip -n blue address add fd05::12/64 dev eth0 nodad; ip netns exec blue ${serve}`);
    for (const address of ['10.5.0.12', '[fd05::12]'])
      expect(await on(1, `ip netns exec red ${download(address)}`)).toBe(whole);
    expect(await on(2, 'ip netns exec blue sysctl -w net.ipv4.ip_forward=0')).toBe('net.ipv4.ip_forward = 0');
  });

  it('reaches a distributed floating address from the provider VLAN of another node', async () => {
    for (const node of [1, 2])
      await on(node, `${providerBridge}; ovs-vsctl set open . external_ids:ovn-bridge-mappings=phys:br-ex`);
    await on(1, 'ovs-vsctl add-port br-ex host tag=7 -- set interface host type=internal; ip netns add host');
    await on(1, 'ip link set host netns host up; ip -n host address add 198.18.0.99/24 dev host');
    expect(await on(1, `ip netns exec host ${download('198.18.0.12')}`)).toBe(whole);
    expect(await traced('blue', '198.18.0.99')).toEqual(['works', true]);
    expect((await inspectWithCli(lab)).tunnels.map(({ state }) => state)).not.toContain('down');
  });

  it('traces between the namespaces, and follows an answer over IPv6', async () => {
    expect(await traced('blue', 'red', '--tcp', '22')).toEqual(['works', true]);
    expect(await traced('red', 'fd05::12')).toEqual(['works', true]);
    await on(1, `ovn-nbctl --wait=hv acl-add inner from-lport 100 'icmp6.type == 129' drop`);
    expect(await traced('red', 'fd05::12')).toEqual(['fails', true]);
    expect((await attempt(1, 'ip netns exec red ping -c 1 -W 2 fd05::12')).exitCode).toBe(1);
  });
});
