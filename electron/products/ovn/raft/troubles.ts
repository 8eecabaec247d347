import { canLose, cannotLose, noFinishOffered } from '../../../core/recipes/troubles/claims.ts';
import type { FaultStep, RecipeTroubles, Trouble, NodeSelector } from '../../../core/recipes/troubles/trouble.ts';
import { chassisClient } from '../troubles/client.ts';
import { daemonTroubles } from '../troubles/daemons.ts';
import {
  appctlScript,
  debianOvnFolders,
  expiredCertificateOptions,
  replaceCertificateScript,
  signalNorthboundScript,
  type OvnLayout,
} from '../troubles/layout.ts';
import { ovsdbRaftTroubles } from '../troubles/raft.ts';
import { ovnRaftLinkTroubles } from './link-troubles.ts';
import { ovnRaftVariants } from './variants.ts';

/** The paths of OVN in the nodes of the Raft recipe, and the commands that stop and start the Northbound server. */
export const ovnRaftLayout: OvnLayout = {
  ...debianOvnFolders,
  remote: 'ptcp:6641:0.0.0.0',
  stopCommand: 'systemctl stop ovn-ovsdb-server-nb',
  startCommand: 'systemctl start ovn-ovsdb-server-nb',
};

const stopCommands = {
  northd: 'systemctl stop ovn-northd',
  controller: 'systemctl stop ovn-controller',
  vswitchd: 'systemctl stop ovs-vswitchd',
  switchDatabase: 'systemctl stop ovsdb-server',
};

/**
 * Declares a trouble in which the certificate of the target node has expired. Only node-1 has the authority's key, so
 * the first step saves that key as `$key`, and the second step signs an expired certificate with it.
 */
const expiredCertificateTrouble = (targetNode: NodeSelector): Trouble => ({
  name: `${targetNode}-certificate-expired`,
  title: `The certificate of the ${targetNode} has expired`,
  settings: { transport: 'ssl' },
  stage: [
    { on: 'node-1', run: 'cat /etc/ovn/pki/switchca/private/cakey.pem', save: 'key' },
    {
      on: targetNode,
      run: `echo "$key" >/tmp/authority && ${replaceCertificateScript('/etc/ovn/$node', expiredCertificateOptions('/etc/ovn/cacert.pem', '/tmp/authority'))}`,
    },
  ],
  // The warning that Quorate must give.
  says: { about: targetNode, code: 'client/refused', texts: ['renew-certificate'], quote: 'CERT_HAS_EXPIRED' },
  ...(targetNode === 'leader' ? { expect: 'no-writes' } : {}),
});

/**
 * Returns a fault step that replaces the client ports (6641, 6642) in a node's database addresses with the ports that
 * the servers use for Raft (6643, 6644).
 * @param keys the keys of `external_ids` to change, separated by spaces
 */
const pointClientsAtRaftPorts = (targetNode: NodeSelector, keys: string): FaultStep => ({
  on: targetNode,
  run: `for key in ${keys}; do ovs-vsctl set open . external_ids:$key="$(ovs-vsctl get open . external_ids:$key | sed 's/:6641/:6643/g; s/:6642/:6644/g')"; done`,
});

const failoverTimeoutSeconds = 30;

const recipeSpecificTroubles: readonly Trouble[] = [
  expiredCertificateTrouble('leader'),
  expiredCertificateTrouble('follower'),
  {
    name: 'raft-ports',
    title: 'All clients were given the ports of Raft',
    stage: [pointClientsAtRaftPorts('all', 'ovn-nb ovn-remote')],
    says: { texts: ['ovn-nb', '6643'] },
    expect: 'no-writes',
    leavesNoTrace: true,
  },
  {
    name: 'wrong-address',
    title: 'One client was given the ports of Raft',
    stage: [pointClientsAtRaftPorts('follower', 'ovn-nb')],
    says: { about: 'follower', texts: ['ovn-nb', '6643'] },
    leavesNoTrace: true,
  },
  {
    name: 'northd-wrong-address',
    title: 'One northd was started with the ports of Raft',
    stage: [pointClientsAtRaftPorts('follower', 'ovn-nb'), { on: 'follower', run: 'systemctl restart ovn-northd' }],
    says: { about: 'follower', code: 'northd/not-working', texts: ['reads ovn-nb only when it starts'] },
    leavesNoTrace: true,
  },
  {
    name: 'client-knows-one-server',
    title: 'A client only knows the leader',
    stage: [{ on: 'follower', run: 'ovs-vsctl set open . external_ids:ovn-nb=tcp:$leaderAddress:6641' }],
    says: { about: 'follower', code: 'client/few-addresses', texts: ['ovn-nb'] },
    leavesNoTrace: true,
  },
  {
    name: 'one-relay',
    title: 'A chassis only knows a relay on another node',
    stage: [
      {
        on: 'other',
        run: `ovsdb-server --detach --pidfile=/run/relay.pid --unixctl=/run/relay.ctl --remote=ptcp:16642 "relay:OVN_Southbound:$(ovs-vsctl get open . external_ids:ovn-remote | tr -d '"')" &>/dev/null`,
      },
      {
        on: 'follower',
        // ovn-controller only reads this file when it starts.
        run: `echo "$otherAddress relay" >>/etc/hosts && systemctl restart ovn-controller
ovs-vsctl set open . external_ids:ovn-remote=tcp:relay:16642`,
      },
    ],
    says: { about: 'follower', code: 'client/few-addresses', texts: ['through a relay'] },
    claims: [cannotLose('other'), canLose('leader', 'follower')],
  },
  {
    name: 'hangs-beside-delay',
    title: 'A server hangs while two links are slow',
    nodes: 5,
    stage: [
      { on: 'leader', linkTo: 'other', fault: { delayMs: 200, loss: 0 } },
      { on: 'follower', run: signalNorthboundScript(ovnRaftLayout, 'STOP') },
    ],
    says: { about: 'follower', texts: ['not respond'] },
  },
];

const kickedWhileDead: Trouble = {
  name: 'kicked-while-dead',
  title: 'A dead node was kicked from both databases',
  stage: [
    { on: 'follower', act: 'kill' },
    {
      on: 'leader',
      run: `until ${appctlScript(ovnRaftLayout)} cluster/kick OVN_Northbound "tcp:$followerAddress:6643"; do sleep 1; done
until ${appctlScript(ovnRaftLayout, 'sb')} cluster/kick OVN_Southbound "tcp:$followerAddress:6644"; do sleep 1; done`,
    },
  ],
  says: { about: 'follower', code: 'node/not-a-member', texts: ['member replace'] },
  claims: [noFinishOffered],
};

/** The troubles of the Raft recipe, for `quorate recipe test`. */
export const ovnRaftTroubles: RecipeTroubles = {
  client: chassisClient(ovnRaftLayout.runDir, failoverTimeoutSeconds),
  settings: { electionTimer: 3000 },
  troubles: [
    ...ovsdbRaftTroubles(ovnRaftLayout),
    ...daemonTroubles(ovnRaftLayout.runDir, stopCommands),
    ...recipeSpecificTroubles,
    kickedWhileDead,
    ...ovnRaftLinkTroubles,
  ],
  variants: ovnRaftVariants,
};
