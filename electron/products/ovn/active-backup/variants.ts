import type { FaultStep, HealthyVariant } from '../../../core/recipes/troubles/trouble.ts';
import { getNodeTlsFiles } from '../client/tls-files.ts';
import { activeBackupClient } from '../troubles/client.ts';
import { debianOvnFolders } from '../troubles/layout.ts';
import {
  hostNamesExpression,
  issueCertificatesSteps,
  otherPortsExpression,
  retryScript,
} from '../troubles/variant-scripts.ts';
import { activeBackupDatabases, getControlSocket, ovnCentralOptionsFile, serverUnits } from './commands.ts';

/** Returns the steps that edit the options of `ovn-ctl` with `sed -E`, add some, and restart the daemons with them. */
const changeOptionsSteps = (expression: string, addedOptions: readonly string[] = []): readonly FaultStep[] => [
  { on: 'all', run: `sed -i -E "${expression}; s|=\\"|&${addedOptions.join(' ')} |" ${ovnCentralOptionsFile}` },
  { on: 'leader', run: `systemctl restart ${serverUnits.join(' ')} ovn-northd` },
  { on: 'followers', run: `systemctl restart ${serverUnits.join(' ')}` },
  { on: 'leader', run: retryScript('ovn-nbctl --timeout=5 --wait=sb sync') },
];

/** Returns a script that fails unless a node's saved options match each of these patterns of `grep -E`. */
const checkOptionsScript = (...patterns: readonly string[]) =>
  [`. ${ovnCentralOptionsFile}`, ...patterns.map((one) => `grep -E -e '${one}' <<<"$OVN_CTL_OPTS"`)].join('\n');

const { key, certificate, caCertificate } = getNodeTlsFiles('$node');

const tlsOptions = [
  ...['nb-db', 'sb-db', 'northd'].flatMap((daemon) => [
    `--ovn-${daemon}-ssl-key=${key}`,
    `--ovn-${daemon}-ssl-cert=${certificate}`,
    `--ovn-${daemon}-ssl-ca-cert=${caCertificate}`,
  ]),
  ...activeBackupDatabases.map(({ id }) => `--db-${id}-sync-from-proto=ssl`),
];

/** The healthy variants of the active-backup recipe. */
export const activeBackupVariants: readonly HealthyVariant[] = [
  {
    name: 'other-ports',
    title: 'The servers listen on 9641 and 9642',
    check: checkOptionsScript('--db-nb-port=9641', '--db-sb-port=9642'),
    stage: changeOptionsSteps(
      otherPortsExpression,
      ['port', 'sync-from-port'].flatMap((option) => [`--db-nb-${option}=9641`, `--db-sb-${option}=9642`]),
    ),
    client: activeBackupClient(debianOvnFolders.runDir, { nb: 'tcp:$server:9641', sb: 'tcp:$server:9642' }),
  },
  {
    name: 'tls',
    title: 'Clients and backups use TLS, with listeners from the table Connection',
    check: checkOptionsScript('--db-nb-create-insecure-remote=no', '--ovn-nb-db-ssl-key=', '--ovn-northd-ssl-key='),
    refusesMembers: 'uses TLS',
    stage: [
      ...issueCertificatesSteps,
      { on: 'leader', run: 'ovn-nbctl set-connection pssl:6641 && ovn-sbctl set-connection pssl:6642' },
      ...changeOptionsSteps('s/insecure-remote=yes/insecure-remote=no/g; s/=tcp:/=ssl:/g', tlsOptions),
    ],
    client: activeBackupClient(debianOvnFolders.runDir, { nb: 'ssl:$server:6641', sb: 'ssl:$server:6642' }),
  },
  {
    name: 'host-names',
    title: 'The backups and northd know the active server by its host name',
    check: checkOptionsScript('(sync-from-addr=|northd-nb-db=tcp:)node-'),
    stage: changeOptionsSteps(hostNamesExpression),
  },
  {
    name: 'daemon-options',
    title: 'northd has threads, and the Northbound server a log level of its own',
    check: `${checkOptionsScript('--ovn-northd-n-threads=2')}
ovn-appctl -t ${getControlSocket(activeBackupDatabases[0])} vlog/list | grep -E '^jsonrpc .*WARN$'
if pgrep ovn-northd; then pgrep -a ovn-northd | grep -e --n-threads=2; fi`,
    stage: changeOptionsSteps('', ['--ovn-northd-n-threads=2', '--ovn-nb-log=-vfile:warn']),
  },
];
