import { findPrograms, isListeningAt, listListenersOf } from '../../core/observers/running-programs.ts';
import {
  clientFilesFolder,
  findClientPort,
  readMemberPrograms,
  type AccessContext,
  type ClientAccess,
} from '../../core/recipes/client-access.ts';
import { apiPort } from './commands.ts';
import type { LxdDialect } from './dialect.ts';

/**
 * Returns a configuration folder for the command-line client and the Go library, with a remote for each member. The
 * client uses a member's own certificate, which the cluster trusts already, so that nothing is added to the trust
 * store.
 */
export async function describeLxdAccess(dialect: LxdDialect, lab: AccessContext): Promise<ClientAccess> {
  const { kind, dataFolder } = dialect;
  const readFile = (name: string) => lab.readFile(`${dataFolder}/${name}`);
  const [port = apiPort, certificate, key, clusterCertificate] = await Promise.all([
    findApiPort(dialect, lab),
    readFile('server.crt'),
    readFile('server.key'),
    readFile('cluster.crt'),
  ]);
  const remotes = lab.members.map(({ node, address }) => ({ node, url: `https://${address}:${port}` }));
  const prefix = kind.toUpperCase();
  const variables = { [`${prefix}_ENDPOINTS`]: remotes.map(({ url }) => url).join(',') };
  // Without a cluster, no server trusts the certificate of another.
  if (certificate === null || key === null || clusterCertificate === null) return { variables };
  const folder = `${clientFilesFolder}/${kind}`;
  // JSON is valid YAML.
  const config = JSON.stringify({
    'default-remote': lab.node,
    remotes: Object.fromEntries(
      remotes.map(({ node, url }) => [node, { addr: url, auth_type: 'tls', protocol: kind }]),
    ),
  });
  return {
    variables: { ...variables, [`${prefix}_CONF`]: folder },
    files: [
      { path: `${folder}/config.yml`, content: config },
      { path: `${folder}/client.crt`, content: certificate },
      { path: `${folder}/client.key`, content: key },
      ...remotes.map(({ node }) => ({ path: `${folder}/servercerts/${node}.crt`, content: clusterCertificate })),
    ],
  };
}

/** A daemon with several ports may keep some of them for its peers or its metrics, so the lab is observed then. */
async function findApiPort({ daemonProcessName }: LxdDialect, lab: AccessContext): Promise<number | undefined> {
  const running = await readMemberPrograms(lab);
  const listeners = running && findPrograms(running, daemonProcessName).flatMap((one) => listListenersOf(running, one));
  const [port, otherPort] = new Set(listeners?.flatMap((one) => (isListeningAt(one, lab.address) ? one.port : [])));
  return port !== undefined && otherPort === undefined ? port : findClientPort(lab);
}
