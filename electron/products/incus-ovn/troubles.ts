import { LabError } from '../../../shared/errors.ts';
import { noOtherCause } from '../../core/recipes/troubles/claims.ts';
import type { RecipeTroubles, Trouble, TroubleClaim } from '../../core/recipes/troubles/trouble.ts';
import { northboundKey } from '../lxd/observe/cluster-config.ts';
import { incusPart, ovnPart } from './parts.ts';
import { connectUplinkLine, uplink } from './uplink.ts';

/** Ends a script unless its node is the gateway of the network `default`. */
const onlyOnGateway = `[ "$(incus network info default | awk '$1 == "Chassis:" { print $2 }')" = "$node" ] || exit 0`;

/** Sets `$instance` to the instance on the script's node, and `$net` to the prefix of OVN's rows of `default`. */
const findObjects = `instance=$(incus list -c nL -f csv | awk -F, -v node="$node" '$2 == node { print $1; exit }')
net=$(incus query /1.0/networks/default/state | jq -r '.ovn.logical_router | rtrimstr("-lr")')`;

const packetsFail: TroubleClaim = {
  text: 'packets of an instance are shown as failing',
  isSatisfied: ({ workloads }) => workloads?.traffic.some(({ state }) => state === 'fails') === true,
};

const packetsArrive: TroubleClaim = {
  text: 'all packets are shown as arriving',
  isSatisfied: ({ workloads }) =>
    workloads !== undefined &&
    workloads.traffic.length > 0 &&
    workloads.traffic.every(({ state }) => state === 'arrives'),
};

const cutOff = 'The instances reach each other, but nothing outside their network.';

const ownTroubles: readonly Trouble[] = [
  {
    name: 'uplink-unplugged',
    title: "The gateway's interface to the uplink is in no bridge",
    stage: [{ on: 'all', run: `${onlyOnGateway}\novs-vsctl del-port provider` }],
    says: { code: 'uplink/unplugged', texts: ['which is the gateway'] },
    claims: [packetsFail, noOtherCause(['uplink/unplugged'])],
    challenge: {
      level: 'medium',
      report: cutOff,
      look: 'Find the gateway with `incus network info default`, and compare its `ovs-vsctl show` with that of another node.',
      solution: [
        {
          on: 'all',
          why: 'OVN only moves a gateway when its tunnels fail, so it stays on a node whose bridge leads nowhere.',
          run: connectUplinkLine,
        },
      ],
    },
    leavesNoTrace: true,
  },
  {
    name: 'uplink-down',
    title: "The gateway's interface to the uplink is down",
    stage: [{ on: 'all', run: `${onlyOnGateway}\nip link set provider down` }],
    says: { code: 'uplink/unplugged', texts: ['is down'] },
    claims: [packetsFail],
    leavesNoTrace: true,
  },
  {
    name: 'mapping-lost',
    title: 'No node has a bridge mapping for the uplink',
    stage: [{ on: 'all', run: 'ovs-vsctl remove open_vswitch . external_ids ovn-bridge-mappings' }],
    says: { code: 'uplink/unplugged', texts: ['ovn-bridge-mappings'] },
    claims: [packetsFail],
    challenge: {
      level: 'easy',
      report: cutOff,
      look: 'Find the `network_name` of the localnet port in the Northbound, and look for it in `ovs-vsctl list open_vswitch`.',
      solution: [
        {
          on: 'all',
          why: 'ovn-controller only connects a localnet port if a mapping names the bridge of its physical network.',
          run: `ovs-vsctl set open_vswitch . external_ids:ovn-bridge-mappings=${uplink.name}:${uplink.bridge}`,
        },
      ],
    },
    leavesNoTrace: true,
  },
  {
    name: 'no-gateway',
    title: 'The chassis of a network are gone from its group',
    stage: [{ on: 'leader', run: `${findObjects}\novn-nbctl clear ha_chassis_group "$net" ha_chassis` }],
    says: { code: 'network/no-gateway' },
    claims: [packetsFail, noOtherCause(['network/no-gateway'])],
  },
  {
    name: 'nat-off',
    title: 'A network no longer translates its addresses',
    stage: [
      {
        on: 'leader',
        run: `incus network set ${uplink.name} ipv4.routes=${uplink.routes},10.10.0.0/24 && incus network set default ipv4.nat=false`,
      },
    ],
    says: { code: 'network/no-nat' },
    claims: [packetsFail, noOtherCause(['network/no-nat'])],
    challenge: {
      level: 'medium',
      report: cutOff,
      look: `Watch with \`tcpdump -ni provider\` on ${uplink.host.node} while an instance pings it.`,
      solution: [
        {
          on: 'leader',
          why: `The packets arrive with the addresses of the instances, to which ${uplink.host.node} has no route.`,
          run: 'incus network set default ipv4.nat=true',
        },
        {
          on: 'leader',
          why: 'An instance that has started without NAT keeps its own address until it is restarted.',
          run: 'incus restart -f c1 c2 c3',
        },
      ],
    },
    leavesNoTrace: true,
  },
  {
    name: 'mtu-too-large',
    title: "A network's MTU leaves no room for Geneve",
    stage: [{ on: 'leader', run: 'incus network set default bridge.mtu=1500 && incus restart -f c1 c2 c3' }],
    says: { code: 'traffic/mtu' },
    claims: [packetsFail],
    challenge: {
      level: 'medium',
      report: 'The instances can ping each other, but larger transfers hang.',
      look: 'Ping another instance with `-s 1400` and with `-s 1472`, and read `incus network show default`.',
      solution: [
        {
          on: 'leader',
          why: 'Geneve adds 58 bytes, and the underlay carries 1500. An instance gets its MTU when it starts.',
          run: 'incus network set default bridge.mtu=1442 && incus restart -f c1 c2 c3',
        },
      ],
    },
    leavesNoTrace: true,
  },
  {
    name: 'one-northbound-address',
    title: 'Incus knows only one server of the Northbound',
    stage: [{ on: 'leader', run: `incus config set ${northboundKey}=tcp:$followerAddress:6641` }],
    says: { code: 'network/northbound' },
    claims: [packetsArrive],
    leavesNoTrace: true,
  },
  {
    name: 'port-deleted',
    title: "An instance's port is deleted in OVN",
    stage: [
      {
        on: 'follower',
        run: `${findObjects}\novn-nbctl lsp-del "$net-instance-$(incus config get "$instance" volatile.uuid)-eth0"`,
      },
    ],
    says: { code: 'network/missing', texts: ['not in the Northbound'] },
    leavesNoTrace: true,
  },
  {
    name: 'router-deleted',
    title: "A network's router is deleted in OVN",
    stage: [{ on: 'leader', run: `${findObjects}\novn-nbctl lr-del "$net-lr"` }],
    says: { code: 'network/missing', texts: ['its router'] },
  },
  {
    name: 'start-without-controller',
    title: 'An instance starts on a node whose ovn-controller is stopped',
    stage: [{ on: 'follower', run: `${findObjects}\nsystemctl stop ovn-controller\nincus restart -f "$instance"` }],
    says: { about: 'follower', code: 'chassis/not-working' },
    claims: [packetsFail, noOtherCause(['chassis/not-working'])],
    leavesNoTrace: true,
  },
];

function pickTroubles(
  { troubles }: { readonly troubles?: RecipeTroubles },
  ...names: readonly string[]
): RecipeTroubles {
  if (troubles === undefined) throw new LabError('internal', 'The recipe has no troubles.');
  return { ...troubles, troubles: troubles.troubles.filter(({ name }) => names.includes(name)) };
}

const incus = pickTroubles(incusPart.recipe, 'node-killed', 'daemon-stopped');
const ovn = pickTroubles(ovnPart.recipe, 'northd-crashes');

/** Every instance of the script's node downloads from the uplink's host. */
const instancesWork = `for instance in $(incus list -c nL -f csv | awk -F, -v node="$node" '$2 == node { print $1 }'); do
  [ "$(incus exec "$instance" -- timeout 5 wget -q -O - http://${uplink.host.address}/1mb </dev/null | wc -c)" = 1000000 ]
done`;

/** The troubles between Incus and OVN, with some of each product, which show that its observer works in such a lab. */
export const cloudTroubles: RecipeTroubles = {
  client: { ...incus.client, works: instancesWork },
  settings: { ...incus.settings },
  troubles: [...incus.troubles, ...ovn.troubles, ...ownTroubles],
  variants: [
    {
      name: 'second-network',
      title: 'There is a second network with an instance, a peering, a forward, and an ACL that allows pings',
      check: 'incus network peer show other to-default | grep "^status: Created"',
      stage: [
        {
          on: 'leader',
          run: `exec </dev/null
incus network create other --type=ovn network=${uplink.name} ipv4.address=10.20.0.1/24 ipv4.nat=true
incus network peer create default to-other other
incus network peer create other to-default default
incus network acl create open
incus network acl rule add open ingress action=allow protocol=icmp4
incus network acl rule add open egress action=allow
incus network set other security.acls=open
incus launch -q tiny d1 --network other
incus network forward create other 192.0.2.200 target_address=10.20.0.2`,
        },
      ],
    },
  ],
};
