import { LabError } from '../../../../shared/errors.ts';
import { nodeAction } from '../../../core/recipes/recipe.ts';
import { getNodeTlsFiles, tlsFolder } from '../client/tls-files.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';

/** The node that holds the lab's certificate authority. */
export const certificateAuthorityNode = 'node-1';

/**
 * Creates the refusal of a new node in a lab that was moved to TLS after its deploy.
 * @param setting the setting with which a deploy sets up TLS, as `KEY=VALUE`
 */
export const createForeignAuthorityError = (node: string, setting: string): LabError =>
  new LabError(
    'input/invalid',
    `${node} cannot join, because TLS was set up after the deploy, and Quorate has no certificate authority that the servers trust.`,
    { field: 'lab', fix: `Move the databases back to plain TCP first, or deploy a lab with \`--set ${setting}\`.` },
  );

const logOption = '--log=/var/log/ovn/ovs-pki.log';

/**
 * The action `renew-certificate`: replaces a node's certificate, e.g. one that has expired or was signed by another
 * authority.
 */
export const renewOvnCertificateAction = nodeAction({
  info: {
    id: 'renew-certificate',
    title: 'Renew the certificate of NODE',
    help: `Issues a new key and certificate with the authority on ${certificateAuthorityNode}, and copies them to this node. Its daemons keep running.`,
    group: 'Servers',
    parameters: [],
    where: { setting: 'transport', is: 'ssl' },
  },
  check: ({ request }) => {
    if (request.settings['transport'] !== 'ssl')
      throw new LabError('input/invalid', `${request.name} uses plain TCP, so it has no certificates.`);
  },
  plan: ({ resources, node }) => {
    for (const requiredNode of [node, certificateAuthorityNode])
      if (!resources.nodes.some((one) => one.node === requiredNode && one.state === 'running'))
        throw new LabError('node/not-running', `${requiredNode} is not running.`, { field: 'node' });
    const { certificate, key } = getNodeTlsFiles(node);
    const createsAuthority = false;
    return [
      ...certificateSteps([{ node }], createsAuthority),
      // Touch both files, because a daemon only loads the pair if it finds a new key and, at the same moment, a new
      // certificate.
      commandsStep('load', `Let the daemons of ${node} load it`, [[nodeCommand(node, 'touch', certificate, key)]]),
    ];
  },
});

/** Plans issuing certificates for these nodes with `ovs-pki` on node-1, and copying them to the nodes. */
export function certificateSteps(
  labNodes: readonly { readonly node: string }[],
  createsAuthority: boolean,
): readonly Step[] {
  const names = labNodes.map(({ node }) => node).join(', ');
  const stepIdSuffix = labNodes.length === 1 ? `:${labNodes[0]?.node}` : '';
  return [
    commandsStep(`certificates${stepIdSuffix}`, `Issue certificates for ${names}`, [
      [...(createsAuthority ? buildAuthorityCommands() : []), ...labNodes.map(({ node }) => buildIssueCommand(node))],
    ]),
    ...labNodes
      .filter(({ node }) => node !== certificateAuthorityNode)
      .map(({ node }): Step => ({
        kind: 'copy',
        id: `copy-certificate:${node}`,
        title: `Copy its certificate to ${node}`,
        timeout: 30_000,
        from: certificateAuthorityNode,
        to: [node],
        paths: [`${tlsFolder}/cacert.pem`, `${tlsFolder}/${node}-cert.pem`, `${tlsFolder}/${node}-privkey.pem`],
      })),
  ];
}

/** Builds the commands that create the certificate authority, and put its certificate where the daemons read it. */
function buildAuthorityCommands(): readonly NodeCommand[] {
  return [
    nodeCommand(certificateAuthorityNode, 'ovs-pki', `--dir=${tlsFolder}/pki`, logOption, '--force', 'init'),
    nodeCommand(certificateAuthorityNode, 'cp', `${tlsFolder}/pki/switchca/cacert.pem`, `${tlsFolder}/cacert.pem`),
  ];
}

/**
 * Builds the command that issues a node's key and certificate. It runs in the target folder, because `ovs-pki` writes
 * to its working directory.
 */
function buildIssueCommand(node: string): NodeCommand {
  return nodeCommand(
    certificateAuthorityNode,
    'env',
    '-C',
    tlsFolder,
    'ovs-pki',
    `--dir=${tlsFolder}/pki`,
    logOption,
    '--force',
    '-u',
    'req+sign',
    node,
    'switch',
  );
}
