import type { HealthyVariant } from '../../../core/recipes/troubles/trouble.ts';
import { writeToNorthboundScript } from '../troubles/client.ts';
import {
  awaitChassisStep,
  checkRemotesScript,
  editRemotesScript,
  hostNamesExpression,
  issueCertificatesSteps,
  otherPortsExpression,
} from '../troubles/variant-scripts.ts';

/** The healthy variants of the Raft recipe. */
export const ovnRaftVariants: readonly HealthyVariant[] = [
  {
    name: 'other-ports',
    title: 'The servers listen for clients on 9641 and 9642',
    check: checkRemotesScript('tcp:[0-9.]+:964[12]'),
    stage: [
      {
        on: 'all',
        run: `sed -i -E '${otherPortsExpression}' /etc/service/ovn-[ns]b/run
${editRemotesScript(otherPortsExpression)}
systemctl restart ovn-central`,
      },
      awaitChassisStep,
    ],
  },
  {
    name: 'client-tls',
    title: 'Clients were moved to TLS, while Raft still uses TCP',
    check: checkRemotesScript('ssl:[0-9.]+:664[12]'),
    refusesMembers: 'certificate',
    stage: [
      ...issueCertificatesSteps,
      { on: 'all', run: `${editRemotesScript('s/tcp:/ssl:/g')}\nsystemctl restart ovn-central ovn-controller` },
      awaitChassisStep,
    ],
  },
  {
    name: 'host-names',
    title: 'Clients know the servers by their host names',
    check: checkRemotesScript('tcp:node-[0-9]:664[12]'),
    stage: [
      { on: 'all', run: `${editRemotesScript(hostNamesExpression)}\nsystemctl restart ovn-northd` },
      awaitChassisStep,
    ],
  },
  {
    name: 'daemon-arguments',
    title: 'northd has threads, another control socket, and no pid file',
    check: 'pgrep -a ovn-northd | grep -e --n-threads=2',
    stage: [
      {
        on: 'all',
        run: `sed -i 's|--pidfile=[^ ]*|--n-threads=2 --unixctl=/run/northd.ctl|' /etc/service/ovn-northd/run
systemctl restart ovn-northd`,
      },
      awaitChassisStep,
    ],
  },
  {
    name: 'relays',
    title: 'The chassis use OVSDB relays, and northd has its own list of the Southbound servers',
    check: `for server in $addresses; do pgrep -a ovn-northd | grep -F "tcp:$server:6642"; done
${checkRemotesScript('tcp:[0-9.]+:16642', 'ovn-remote')}`,
    stage: [
      {
        on: 'all',
        run: `servers=$(ovs-vsctl get open . external_ids:ovn-remote | tr -d '"')
cat >/etc/systemd/system/ovn-relay.service <<EOF
[Service]
ExecStart=/usr/sbin/ovsdb-server --unixctl=/run/relay.ctl --remote=ptcp:16642 relay:OVN_Southbound:$servers
[Install]
WantedBy=multi-user.target
EOF
systemctl enable --now ovn-relay
sed -i "s|--ovnsb-db=.*|--ovnsb-db=$servers|" /etc/service/ovn-northd/run
systemctl restart ovn-northd`,
      },
      { on: 'all', run: editRemotesScript('s/:6642/:16642/g', 'ovn-remote') },
      awaitChassisStep,
    ],
    // `ovn-sbctl` refuses relays, since it wants the leader.
    client: { write: `export OVN_SB_DB=tcp:\${addresses// /:6642,tcp:}:6642\n${writeToNorthboundScript}` },
  },
];
