import type { CommandArgument } from '../../core/steps/step.ts';
import type { LxdDialect } from './dialect.ts';

/**
 * The placeholders in a preseed (the YAML input of `lxd init --preseed`), which are written with a `$`:
 * - NODE: the node's name;
 * - ADDRESS: its address for cluster traffic;
 * - API_ADDRESS: its address for clients, if they use a separate network;
 * - BOOTSTRAP_ADDRESS: the address of the member that a joining node contacts;
 * - TOKEN: the join token;
 * - CERTIFICATE: the cluster's certificate, for use in double quotes;
 * - PASSWORD: the trust password.
 */
export const preseedPlaceholders = [
  'NODE',
  'ADDRESS',
  'API_ADDRESS',
  'BOOTSTRAP_ADDRESS',
  'TOKEN',
  'CERTIFICATE',
  'PASSWORD',
] as const;
export type PreseedPlaceholder = (typeof preseedPlaceholders)[number];

const placeholderPattern = new RegExp(String.raw`\$(${preseedPlaceholders.join('|')})(?![A-Za-z0-9_])`, 'g');

/**
 * Replaces the placeholders in a template by `values`, and keeps those that have none. Returns the text as a list of
 * pieces, with each value as a piece of its own.
 */
export function fillPlaceholders(
  template: string,
  values: Readonly<Partial<Record<PreseedPlaceholder, CommandArgument>>>,
): readonly CommandArgument[] {
  const pieces: CommandArgument[] = [];
  let copiedUpTo = 0;
  for (const match of template.matchAll(placeholderPattern)) {
    const value = values[match[1] as PreseedPlaceholder];
    if (value === undefined) continue;
    pieces.push(template.slice(copiedUpTo, match.index), value);
    copiedUpTo = match.index + match[0].length;
  }
  return [...pieces, template.slice(copiedUpTo)].filter((piece) => piece !== '');
}

/** Whether a preseed contains this placeholder. */
export function usesPlaceholder(template: string, placeholder: PreseedPlaceholder): boolean {
  return [...template.matchAll(placeholderPattern)].some(([, name]) => name === placeholder);
}

/**
 * Returns the default preseed for the first node, as in LXD's documentation: a pool, a bridge, the default profile, and
 * a cluster.
 */
export function bootstrapTemplate(
  { defaultBridge, supportsTrustPassword }: LxdDialect,
  joinMethod: JoinMethod,
  hasSeparateClientNetwork: boolean,
): string {
  return [
    'config:',
    ...(supportsTrustPassword && joinMethod === 'password' ? ['  core.trust_password: $PASSWORD'] : []),
    ...(hasSeparateClientNetwork
      ? ['  core.https_address: $API_ADDRESS:8443', '  cluster.https_address: $ADDRESS:8443']
      : ['  core.https_address: $ADDRESS:8443']),
    '  images.auto_update_interval: 15',
    'storage_pools:',
    '- name: default',
    '  driver: dir',
    'networks:',
    `- name: ${defaultBridge}`,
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
    `      parent: ${defaultBridge}`,
    '      type: nic',
    'cluster:',
    '  server_name: $NODE',
    '  enabled: true',
    '',
  ].join('\n');
}

/** How a joining node authenticates: with a one-time token, or with the trust password. */
export type JoinMethod = 'token' | 'password';

/**
 * Returns the default preseed for joining nodes. With a password instead of a token, it also contains the address and
 * certificate of the cluster.
 */
export function joinTemplate(joinMethod: JoinMethod): string {
  const commonLines = ['cluster:', '  enabled: true', '  server_name: $NODE', '  server_address: $ADDRESS:8443'];
  const passwordLines = [
    '  cluster_address: $BOOTSTRAP_ADDRESS:8443',
    '  cluster_certificate: "$CERTIFICATE"',
    '  cluster_password: $PASSWORD',
    '  member_config:',
    '  - entity: storage-pool',
    '    name: default',
    '    key: source',
    '    value: ""',
  ];
  return [...commonLines, ...(joinMethod === 'token' ? ['  cluster_token: $TOKEN'] : passwordLines), ''].join('\n');
}
