import { expect, test } from 'vitest';
import { explainError } from '../../../core/recipes/causes.ts';
import { southbound } from '../info.ts';
import { listCertificateCauses, suggestListenerRepair, type FailedServer, type OvsdbClients } from './causes.ts';

const serverOf = (listens: NonNullable<OvsdbClients['listenerSource']>): FailedServer => ({
  lab: 'a',
  node: 'node-1',
  address: 'ssl:172.28.31.11:6642',
  database: { ...southbound, name: 'OVN_Southbound', socket: '/sb.sock', controlSocket: '/sb.ctl' },
  clients: {
    getTlsFiles: () => null,
    listenerSource: listens,
    getRenewalRemedy: (node, owner) => ({ do: 'type', node, command: `renew ${owner}` }),
  },
});
const table = 'db:OVN_Southbound,SB_Global,connections';
const row = (target: string, readOnly = false) => ({ uuid: 'u', target, readOnly, role: '' });
const sbctl = 'ovn-sbctl --db=unix:/sb.sock --no-leader-only';
const add = 'ovn-appctl -t /sb.ctl ovsdb-server/add-remote';
const refused = 'Connection refused';

test.each([
  ['by option', refused, [], [], `${add} pssl:6642:0.0.0.0`],
  ['by table', refused, [], [row('pssl:6642')], `${add} ${table}`],
  ['by table', refused, [table], [row('ptcp:16642:[::]')], `${sbctl} set-connection 'ptcp:16642:[::]' pssl:6642`],
  [
    'by table',
    'read only mode',
    [table],
    [row('pssl:6642', true)],
    `${sbctl} set Connection u read_only=false 'target="pssl:6642:0.0.0.0"'`,
  ],
  [
    'by table',
    'read only mode',
    [table],
    [row('pssl:6642:[::]')],
    `${sbctl} set Connection u read_only=false 'target="pssl:6642"'`,
  ],
  // The server listens, so a firewall refuses.
  ['by option', refused, ['pssl:6642:0.0.0.0'], [], null],
  ['by table', refused, [table], [row('pssl:6642:[::]')], null],
] as const)(
  'the repair of a server that listens %s, after "%s" with %j',
  (listens, error, remotes, connections, command) => {
    const advice = suggestListenerRepair(serverOf(listens), error, { remotes, connections });
    expect(advice?.remedies ?? null).toEqual(command && [{ do: 'type', node: 'node-1', command }]);
  },
);

test.each([
  ['certificate verify failed: CERT_HAS_EXPIRED', [{ do: 'type', node: 'node-1', command: 'renew sb' }]],
  ['sslv3 alert certificate expired', [{ do: 'type', node: 'node-2', command: 'renew client' }]],
  ['SSLV3_ALERT_CERTIFICATE_EXPIRED', [{ do: 'type', node: 'node-2', command: 'renew client' }]],
  // Either side can have the wrong authority.
  ['tlsv1 alert unknown ca', undefined],
])('whose certificate is renewed after "%s"', (text, remedies) => {
  const causes = listCertificateCauses(serverOf('by option'), 'node-2');
  expect(explainError({ node: 'node-2', text }, causes).remedies).toEqual(remedies);
});
