import type { HealthyVariant } from '../../../core/recipes/troubles/trouble.ts';
import { awaitChassisStep, editRemotesScript, retryScript } from '../troubles/variant-scripts.ts';

/** Returns a command that adds a row with these columns to the Southbound's table `Connection`. */
const addListenerScript = (target: string, columns: string) =>
  `ovn-sbctl -- --id=@row create Connection 'target="${target}"' ${columns} -- add SB_Global . connections @row`;

/** The healthy variants of the MicroOVN recipe. */
export const microovnVariants: readonly HealthyVariant[] = [
  {
    name: 'restricted-listeners',
    title: 'Chassis use a port with role-based access control, and monitoring has a read-only one',
    check: `ovn-sbctl get-connection | grep 'role="ovn-controller" pssl:16642'
ovn-sbctl get-connection | grep 'read-only.*ptcp:26642'`,
    stage: [
      { on: 'leader', run: addListenerScript('pssl:16642', 'role=ovn-controller') },
      { on: 'leader', run: addListenerScript('ptcp:26642', 'read_only=true') },
      { on: 'all', run: editRemotesScript('s/:6642/:16642/g', 'ovn-remote') },
      awaitChassisStep,
    ],
  },
  {
    name: 'central-moved',
    title: 'The service central was moved to a fourth member',
    check: `[ "$node" != "$follower" ] || ! systemctl is-active snap.microovn.ovn-northd`,
    nodes: 4,
    stage: [
      { on: 'all', run: 'systemctl is-active snap.microovn.ovn-northd || microovn enable central' },
      awaitChassisStep,
      { on: 'follower', run: 'microovn disable central' },
      awaitChassisStep,
    ],
  },
  {
    name: 'own-authority',
    title: "All certificates were issued again, by the operator's own authority",
    check:
      'openssl x509 -in /var/snap/microovn/common/data/pki/ovn-controller-cert.pem -noout -issuer | grep authority',
    stage: [
      {
        on: 'leader',
        run: `openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=authority -addext keyUsage=keyCertSign -keyout /root/ca.key -out /root/ca.crt
microovn certificates set-ca --cert /root/ca.crt --key /root/ca.key`,
      },
      { on: 'all', run: `snap restart microovn\n${retryScript('microovn cluster list')}` },
      awaitChassisStep,
    ],
  },
  {
    name: 'central-only',
    title: 'A member only runs the service central',
    check: '[ "$node" != "$follower" ] || ! systemctl is-active snap.microovn.chassis',
    // The demo has a workload on every member.
    settings: { demo: false },
    stage: [{ on: 'follower', run: 'microovn disable chassis && microovn disable switch' }, awaitChassisStep],
    client: { works: 'ovn-nbctl --timeout=6 --wait=hv sync' },
  },
];
