import type { NodeCommand, Step } from '../../../steps/step.ts';
import type { OvnPlace } from '../info.ts';
import { commandsStep, on } from '../../../recipes/commands.ts';

/** The node with the certificate authority. */
export const authority = 'node-1';

const folder = '/etc/ovn';
const log = '--log=/var/log/ovn/ovs-pki.log';

/** Issues certificates for these nodes with `ovs-pki` on node-1, and copies them to the nodes. */
export function certificateSteps(places: readonly OvnPlace[], withAuthority: boolean): readonly Step[] {
  const names = places.map(({ node }) => node).join(', ');
  const suffix = places.length === 1 ? `:${places[0]?.node}` : '';
  return [
    commandsStep(`certificates${suffix}`, `Issue certificates for ${names}`, [
      [...(withAuthority ? makeAuthority() : []), ...places.map(({ node }) => issue(node))],
    ]),
    ...places
      .filter(({ node }) => node !== authority)
      .map(({ node }): Step => ({
        kind: 'copy',
        id: `copy-certificate:${node}`,
        title: `Copy its certificate to ${node}`,
        timeout: 30_000,
        from: authority,
        to: [node],
        paths: [`${folder}/cacert.pem`, `${folder}/${node}-cert.pem`, `${folder}/${node}-privkey.pem`],
      })),
  ];
}

function makeAuthority(): readonly NodeCommand[] {
  return [
    on(authority, 'ovs-pki', `--dir=${folder}/pki`, log, '--force', 'init'),
    on(authority, 'cp', `${folder}/pki/switchca/cacert.pem`, `${folder}/cacert.pem`),
  ];
}

/** `ovs-pki` writes to its working directory. */
function issue(node: string): NodeCommand {
  return on(
    authority,
    'env',
    '-C',
    folder,
    'ovs-pki',
    `--dir=${folder}/pki`,
    log,
    '--force',
    '-u',
    'req+sign',
    node,
    'switch',
  );
}
