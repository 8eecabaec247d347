import type { Solutions } from '../../../core/recipes/troubles/solution.ts';
import type { SolutionStep } from '../../../core/recipes/troubles/trouble.ts';

/**
 * Checks that a change of the Northbound reaches this node's chassis. `--wait=hv` cannot do that during a loss, because
 * it also waits for the chassis of the lost node. ovn-controller(8) of OVN 24.03 documents `ovn-nb-cfg`.
 */
export const chassisFollowsScript = `ovn-nbctl --timeout=4 --wait=sb sync
wanted=$(ovn-nbctl --timeout=4 get NB_Global . nb_cfg)
for _ in 1 2 3 4 5 6; do [ "$(ovs-vsctl get Bridge br-int external_ids:ovn-nb-cfg | tr -d '"')" -lt "$wanted" ] || exit 0; sleep 0.5; done
echo 'The change has not reached ovn-controller on this node.' >&2; exit 1`;

/** Builds the step that lets the Northbound server of the node that led listen on a remote again. */
export const buildAddRemoteStep = (runDir: string, remote: string): SolutionStep => ({
  on: 'leader',
  why: 'The server on $leader runs, but no longer listens for clients, as `ovsdb-server/list-remotes` shows. It is the one that accepts writes, so no client can use another. Adding the remote needs no restart.',
  run: `ovs-appctl -t ${runDir}/ovnnb_db.ctl ovsdb-server/add-remote ${remote}`,
});

/** Builds the step that resumes ovn-northd on these nodes. */
export const buildResumeNorthdStep = (on: SolutionStep['on']): SolutionStep => ({
  on,
  why: 'A paused ovn-northd translates nothing, so changes are stored in the Northbound and never reach the Southbound. Resume every instance that was paused, so that none is missing at a failover.',
  run: 'ovn-appctl -t ovn-northd resume',
});

/** Builds the model repairs for the settings of a chassis. @param protocol that of the Southbound's remotes */
export const buildChassisSolutions = (protocol: 'tcp' | 'ssl'): Solutions => ({
  'wrong-encap-ip': [
    {
      on: 'follower',
      why: 'ovn-controller publishes ovn-encap-ip in the Southbound, and the other chassis send their tunnels there. It has to be the address of $follower on the underlay network.',
      run: 'ovs-vsctl set open . external_ids:ovn-encap-ip=$underlayAddress',
    },
  ],
  'wrong-remote': [
    {
      on: 'follower',
      why: 'ovn-controller finds the Southbound through ovn-remote. List all three servers: one would work today, but the chassis would be cut off when that server fails.',
      run: `ovs-vsctl set open . external_ids:ovn-remote=${['leader', 'follower', 'other'].map((role) => `${protocol}:$${role}Address:6642`).join(',')}`,
    },
  ],
});
