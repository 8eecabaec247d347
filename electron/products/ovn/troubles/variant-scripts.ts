import type { FaultStep } from '../../../core/recipes/troubles/trouble.ts';
import { tlsFolder } from '../client/tls-files.ts';

/** Returns a script that repeats a command until it succeeds, and fails if that takes more than 90 s. */
export const retryScript = (command: string): string =>
  `until ${command}; do [ "$SECONDS" -lt 90 ] || exit 1; sleep 0.5; done`;

/** The step that waits until a change of the Northbound reaches every chassis. */
export const awaitChassisStep: FaultStep = { on: 'leader', run: retryScript('ovn-nbctl --timeout=5 --wait=hv sync') };

/** Returns a script that edits the databases' addresses in a node's Open vSwitch with an expression of `sed -E`. */
export const editRemotesScript = (expression: string, keys = 'ovn-nb ovn-remote'): string => `for key in ${keys}; do
  ovs-vsctl set open . external_ids:$key="$(ovs-vsctl get open . external_ids:$key | sed -E "${expression}")"
done`;

/** The expression of `sed -E` that replaces the client ports 6641 and 6642 with 9641 and 9642. */
export const otherPortsExpression = 's/664([12])/964\\1/g';

/** The expression of `sed -E` that replaces the addresses of a lab's three nodes with their names. */
export const hostNamesExpression = ['leader', 'follower', 'other']
  .map((role) => `s/$${role}Address/$${role}/g`)
  .join('; ');

/** The steps that give each node a key, and a certificate from a new authority, where `ovn-tls` looks for them. */
export const issueCertificatesSteps: readonly FaultStep[] = [
  {
    on: 'leader',
    run: 'openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=authority -keyout - 2>/dev/null',
    save: 'authority',
  },
  {
    on: 'all',
    run: `mkdir -p ${tlsFolder} && cd ${tlsFolder}
openssl x509 -out cacert.pem <<<"$authority"
openssl req -x509 -newkey rsa:2048 -nodes -subj "/CN=$node" -CA cacert.pem -CAkey <(echo "$authority") -keyout "$node-privkey.pem" -out "$node-cert.pem"`,
  },
];

/**
 * Returns a script that fails unless each entry in the lists of a node's Open vSwitch matches a pattern of `grep -E`.
 */
export const checkRemotesScript = (pattern: string, keys = 'ovn-nb ovn-remote'): string => `for key in ${keys}; do
  ovs-vsctl get open . external_ids:$key | grep -Ex '"?(${pattern},?)+"?'
done`;
