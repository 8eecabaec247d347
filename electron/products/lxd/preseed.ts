import type { Word } from '../../core/steps/step.ts';
import type { Dialect } from './dialect.ts';

/**
 * Placeholders in preseeds: the node's name (NODE), its addresses for cluster traffic (ADDRESS) and for clients if they
 * are separate (API_ADDRESS), the address of the member that it contacts (BOOTSTRAP_ADDRESS), TOKEN, CERTIFICATE (of
 * the cluster, for use in double quotes) and PASSWORD.
 */
export const placeholders = [
  'NODE',
  'ADDRESS',
  'API_ADDRESS',
  'BOOTSTRAP_ADDRESS',
  'TOKEN',
  'CERTIFICATE',
  'PASSWORD',
] as const;
export type Placeholder = (typeof placeholders)[number];

const pattern = new RegExp(String.raw`\$(${placeholders.join('|')})(?![A-Za-z0-9_])`, 'g');

/** Replaces placeholders by these values. Placeholders without a value are kept. */
export function fill(template: string, values: Readonly<Partial<Record<Placeholder, Word>>>): readonly Word[] {
  const words: Word[] = [];
  let from = 0;
  for (const match of template.matchAll(pattern)) {
    const value = values[match[1] as Placeholder];
    if (value === undefined) continue;
    words.push(template.slice(from, match.index), value);
    from = match.index + match[0].length;
  }
  return [...words, template.slice(from)].filter((word) => word !== '');
}

/** Whether a preseed contains this placeholder. */
export function uses(template: string, placeholder: Placeholder): boolean {
  return [...template.matchAll(pattern)].some(([, name]) => name === placeholder);
}

/** The preseed for the first node in LXD's documentation: a pool, a bridge, the default profile, and a cluster. */
export function bootstrapTemplate({ bridge, hasPassword }: Dialect, join: Join, separate: boolean): string {
  return [
    'config:',
    ...(hasPassword && join === 'password' ? ['  core.trust_password: $PASSWORD'] : []),
    ...(separate
      ? ['  core.https_address: $API_ADDRESS:8443', '  cluster.https_address: $ADDRESS:8443']
      : ['  core.https_address: $ADDRESS:8443']),
    '  images.auto_update_interval: 15',
    'storage_pools:',
    '- name: default',
    '  driver: dir',
    'networks:',
    `- name: ${bridge}`,
    '  type: bridge',
    '  config:',
    '    ipv4.address: 192.168.100.14/24',
    '    ipv6.address: none',
    'profiles:',
    '- name: default',
    '  devices:',
    '    root:',
    '      path: /',
    '      pool: default',
    '      type: disk',
    '    eth0:',
    '      name: eth0',
    '      nictype: bridged',
    `      parent: ${bridge}`,
    '      type: nic',
    'cluster:',
    '  server_name: $NODE',
    '  enabled: true',
    '',
  ].join('\n');
}

export type Join = 'token' | 'password';

/**
 * The preseed for other nodes. With a password instead of a token, it also needs the address and certificate of the
 * cluster.
 */
export function joinTemplate(join: Join): string {
  const common = ['cluster:', '  enabled: true', '  server_name: $NODE', '  server_address: $ADDRESS:8443'];
  const byPassword = [
    '  cluster_address: $BOOTSTRAP_ADDRESS:8443',
    '  cluster_certificate: "$CERTIFICATE"',
    '  cluster_password: $PASSWORD',
    '  member_config:',
    '  - entity: storage-pool',
    '    name: default',
    '    key: source',
    '    value: ""',
  ];
  return [...common, ...(join === 'token' ? ['  cluster_token: $TOKEN'] : byPassword), ''].join('\n');
}
