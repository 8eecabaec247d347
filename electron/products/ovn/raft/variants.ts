import type { HealthyVariant } from '../../../core/recipes/troubles/trouble.ts';
import {
  awaitChassisStep,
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
    stage: [
      ...issueCertificatesSteps,
      { on: 'all', run: `${editRemotesScript('s/tcp:/ssl:/g')}\nsystemctl restart ovn-central ovn-controller` },
      awaitChassisStep,
    ],
  },
  {
    name: 'host-names',
    title: 'Clients know the servers by their host names',
    stage: [
      { on: 'all', run: `${editRemotesScript(hostNamesExpression)}\nsystemctl restart ovn-northd` },
      awaitChassisStep,
    ],
  },
  {
    name: 'daemon-arguments',
    title: 'northd has threads, another control socket, and no pid file',
    stage: [
      {
        on: 'all',
        run: `sed -i 's|--pidfile=[^ ]*|--n-threads=2 --unixctl=/run/northd.ctl|' /etc/service/ovn-northd/run
systemctl restart ovn-northd`,
      },
      awaitChassisStep,
    ],
  },
];
