import type { FaultStep, HealthyVariant } from '../../../../core/recipes/troubles/trouble.ts';
import {
  awaitChassisStep,
  checkRemotesScript,
  editRemotesScript,
  otherPortsExpression,
} from '../../troubles/variant-scripts.ts';
import { buildConfigurationStep, databaseResource } from './scripts.ts';

/** Returns the step that changes parameters of the databases' resource, for which Pacemaker restarts the servers. */
const updateResourceStep = (parameters: string): FaultStep =>
  buildConfigurationStep(`pcs resource update ${databaseResource} ${parameters}`);

/** The healthy variants of the Pacemaker recipe. */
export const pacemakerVariants: readonly HealthyVariant[] = [
  {
    name: 'extra-resources',
    title: 'The cluster also has a group with an address, a clone, and a disabled resource',
    check: `crm_resource --locate --resource admin | grep -w "$follower"
crm_resource --locate --resource Exporter-clone | grep -w "$node"
[ "$(crm_resource --resource Backup --meta --get-parameter target-role)" = Stopped ]`,
    stage: [
      buildConfigurationStep(`pcs resource create AdminIP ocf:heartbeat:IPaddr2 "ip=\${address%.*}.120" cidr_netmask=24 --group admin
pcs resource create Dashboard ocf:pacemaker:Dummy --group admin
pcs constraint location admin prefers "$follower=50"
pcs resource create Exporter ocf:pacemaker:Dummy clone
pcs resource create Backup ocf:pacemaker:Dummy --disabled`),
    ],
  },
  {
    name: 'other-ports',
    title: 'The promoted servers listen on 9641 and 9642',
    check: checkRemotesScript('tcp:[0-9.]+:964[12]'),
    stage: [
      updateResourceStep('nb_master_port=9641 sb_master_port=9642'),
      { on: 'all', run: `${editRemotesScript(otherPortsExpression)}\nsystemctl restart ovn-northd` },
      awaitChassisStep,
    ],
  },
  {
    name: 'managed-northd',
    title: 'Pacemaker has taken over northd, and only runs it beside the promoted servers',
    check: `[ "$(crm_resource --resource ${databaseResource} --get-parameter manage_northd)" = yes ]
if systemctl is-enabled ovn-northd; then exit 1; fi`,
    stage: [
      { on: 'all', run: 'systemctl disable --now ovn-northd' },
      // With the new parameter, the agent would miss northd on the promoted node, and fail its demotion.
      buildConfigurationStep(`pcs resource disable ${databaseResource}`),
      updateResourceStep('manage_northd=yes'),
      buildConfigurationStep(`pcs resource enable ${databaseResource}`),
      awaitChassisStep,
    ],
  },
  {
    name: 'own-balancer-settings',
    title: 'HAProxy has a page for monitoring, and Corosync a longer token timeout',
    settings: { address: 'haproxy' },
    check: `curl -fsm 5 "http://$(crm_resource --resource ${databaseResource} --get-parameter master_ip):8405/alive"
grep -w 'token: 4000' /etc/corosync/corosync.conf`,
    stage: [
      {
        on: 'entry',
        run: `printf '%s\\n' 'frontend monitoring' '    mode http' '    bind :8405' '    monitor-uri /alive' >>/etc/haproxy/haproxy.cfg
systemctl reload haproxy`,
      },
      buildConfigurationStep('pcs cluster config update totem token=4000'),
    ],
  },
];
