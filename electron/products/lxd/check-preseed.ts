import { isMap } from 'yaml';
import type { WireError } from '../../../shared/errors.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import { checkPreseedPoolsAndNetworks, type PreseedSettings } from './check-preseed-objects.ts';
import type { LxdDialect } from './dialect.ts';
import { PreseedText, type PreseedKey } from './preseed-text.ts';
import { usesPlaceholder } from './preseed.ts';

/**
 * The keys below `cluster` that both LXD and Incus accept (`InitClusterPreseed` in their API). LXD also has
 * `cluster_password`.
 */
const commonClusterKeys = [
  ...['server_name', 'enabled', 'member_config', 'cluster_address', 'cluster_certificate', 'server_address'],
  ...['cluster_token', 'cluster_certificate_path'],
];

/** The position of an error that concerns no particular line. */
const wholePreseed = undefined;

/**
 * Validates a user's preseed (the YAML input of `lxd init --preseed`), and returns every reason why it cannot work in a
 * lab. LXD would report these errors only after the nodes have started, and one at a time.
 * The bootstrap preseed creates the cluster on the first node, and the join preseed is for all other nodes. Both are
 * templates, in which Quorate fills in placeholders such as `$NODE`, `$ADDRESS` and `$TOKEN` for each node.
 * Each rule was tested with LXD 5.0.2, which parses preseeds strictly (`yaml.UnmarshalStrict`).
 */
export function checkPreseed(settingKey: PreseedKey, text: string, settings: PreseedSettings): readonly WireError[] {
  const preseed = new PreseedText(text, settingKey);
  const { yaml } = preseed;
  // The text has syntax errors, is empty, or is not a map.
  if (yaml.map === null) {
    for (const { position, message, fix } of yaml.syntaxErrors) preseed.addError(position, message, fix);
    const fix = `Write its lines below \`${settingKey}: |\`, or pass a file with \`quorate deploy … --set-file ${settingKey}=FILE\`.`;
    if (yaml.isEmpty) preseed.addError(wholePreseed, 'The preseed is empty.');
    else if (yaml.syntaxErrors.length === 0)
      preseed.addError(
        wholePreseed,
        'A preseed consists of `key: value` lines. This is not one, and a path is not read here.',
        fix,
      );
    return preseed.errors;
  }
  checkKeys(preseed, settings.dialect);
  if (settingKey === 'joinPreseed') checkJoinPreseed(preseed);
  else checkBootstrapPreseed(preseed, settings);
  checkPreseedPoolsAndNetworks(preseed, settings);
  if (!settings.hasSeparateNetworks && usesPlaceholder(text, 'API_ADDRESS'))
    preseed.addError(
      preseed.findPosition('$API_ADDRESS'),
      '$API_ADDRESS needs a second network.',
      'Turn on separate networks.',
    );
  return preseed.errors;
}

/** Adds an error for each unknown key at the top level and below `cluster`. */
function checkKeys(preseed: PreseedText, dialect: LxdDialect): void {
  const { yaml } = preseed;
  const allowedClusterKeys = [...commonClusterKeys, ...(dialect.supportsTrustPassword ? ['cluster_password'] : [])];
  const checkKeysOf = (map: unknown, keys: readonly string[]) => {
    for (const { key, keyNode } of yaml.entries(map)) {
      const isYamlMergeKey = key === '<<';
      if (keys.includes(key) || isYamlMergeKey) continue;
      const suggestion = didYouMean(key, keys);
      const fix = suggestion === null ? 'Remove it.' : `Did you mean \`${suggestion}\`?`;
      preseed.addError(yaml.getPosition(keyNode), `${dialect.title} has no \`${key}\` here.`, fix);
    }
  };
  checkKeysOf(yaml.map, dialect.preseedKeys);
  checkKeysOf(yaml.find(['cluster']), allowedClusterKeys);
}

/** Checks that the preseed of the first node creates a cluster. */
function checkBootstrapPreseed(preseed: PreseedText, { dialect }: PreseedSettings): void {
  const hasClusterValue = (key: string) => preseed.getText('cluster', key) !== '';
  if (!isMap(preseed.yaml.find(['cluster']))) {
    const message = 'This preseed is for a single machine, because it has no `cluster`.';
    addStandaloneError(preseed, message, 'server_name: $NODE', 'enabled: true');
  } else if (hasClusterValue('cluster_token') || hasClusterValue('cluster_address')) {
    preseed.addError(
      ['cluster'],
      'This preseed joins a cluster, but the first node creates one.',
      'Use it as join preseed.',
    );
    return;
  } else {
    checkEnabled(preseed);
    const name = preseed.getText('cluster', 'server_name');
    if (name !== '$NODE' && name !== 'node-1')
      preseed.addError(['cluster', 'server_name'], describeWrongName(name), 'Write `server_name: $NODE`.');
  }
  checkAddresses(preseed, dialect);
}

/**
 * Adds an error for a preseed that has no `cluster` map, and suggests the lines to add.
 * @param lines the lines that are missing below `cluster`
 */
function addStandaloneError(preseed: PreseedText, message: string, ...lines: readonly string[]): void {
  const hasClusterKey = preseed.yaml.find(['cluster']) !== undefined;
  const instruction = hasClusterKey ? 'Replace this line with:' : 'Add these lines at the end:';
  const missingLines = preseed.formatLines('cluster:', ...lines.map((line) => `  ${line}`));
  preseed.addError(hasClusterKey ? ['cluster'] : wholePreseed, message, `${instruction}${missingLines}`);
}

const describeWrongName = (name: string) =>
  name === '' ? 'The name of the node is missing.' : `The first node is not named "${name}".`;

function checkEnabled(preseed: PreseedText): void {
  // These are the spellings of true in YAML 1.1, which both products parse.
  if (!/^(?:true|yes|on|y)$/i.test(preseed.getText('cluster', 'enabled')))
    preseed.addError(['cluster', 'enabled'], '`cluster` is not enabled.', 'Write `enabled: true` below `cluster`.');
}

/**
 * Whether the address can belong to a lab node: `$ADDRESS` or `$API_ADDRESS`, the node's name (`$NODE` or `node-1`), or
 * a literal address in the range of Quorate's networks (172.28.x.x to 172.31.x.x).
 */
const isNodeAddress = (address: string) =>
  /\$(?:API_)?ADDRESS\b|^(?:\$NODE|node-1)\b|^172\.(?:2[89]|3[01])\./.test(address);
/**
 * Whether other nodes cannot connect to the address, because it is a wildcard (`[::]:8443`, `0.0.0.0`, `:8443`) or a
 * loopback address (`127.0.0.1:8443`, `localhost`).
 */
const isWildcardOrLoopback = (address: string) =>
  /^(?:\[::\]|0\.0\.0\.0|\*|127\.\d+\.\d+\.\d+|\[::1\]|localhost)?(?::\d+)?$/.test(address);

/**
 * Checks that the first node has an address for the other members to connect to: `cluster.https_address`, or
 * `core.https_address` if that is not set.
 */
function checkAddresses(preseed: PreseedText, { title }: LxdDialect): void {
  const [coreAddress, clusterAddress] = ['core.https_address', 'cluster.https_address'].map((key) =>
    preseed.getText('config', key),
  );
  const formatFix = (key: string) => `Write \`${key}: $ADDRESS:8443\` below \`config\`.`;
  const checkAddress = (key: string, address: string, { mayBeUnreachable }: { readonly mayBeUnreachable: boolean }) => {
    if (isNodeAddress(address) || (mayBeUnreachable && isWildcardOrLoopback(address))) return;
    const message = isWildcardOrLoopback(address)
      ? `Other nodes cannot connect to "${address}".`
      : `"${address}" is not an address of the node.`;
    preseed.addError(['config', key], message, formatFix(key));
  };
  if (!coreAddress && !clusterAddress)
    preseed.addError(['config'], `${title} needs an address for the cluster.`, formatFix('core.https_address'));
  // If the members connect to a separate cluster address, the core address may be a wildcard or a loopback address.
  if (coreAddress) checkAddress('core.https_address', coreAddress, { mayBeUnreachable: Boolean(clusterAddress) });
  if (clusterAddress) checkAddress('cluster.https_address', clusterAddress, { mayBeUnreachable: false });
}

/**
 * Checks that the preseed of the other nodes joins this lab's cluster, with a different name and address for each node.
 */
function checkJoinPreseed(preseed: PreseedText): void {
  const getClusterValue = (key: string) => preseed.getText('cluster', key);
  const addClusterError = (key: string, message: string, fix: string) =>
    preseed.addError(['cluster', key], message, fix);
  if (!isMap(preseed.yaml.find(['cluster']))) {
    const lines = ['enabled: true', 'server_address: $ADDRESS:8443', 'cluster_token: $TOKEN'];
    addStandaloneError(preseed, 'This preseed does not join a cluster.', ...lines);
    return;
  }
  checkEnabled(preseed);
  const token = getClusterValue('cluster_token');
  const hasToken = token !== '';
  // With a token, the name does not matter: the product takes the member's name from the token.
  if (!hasToken && getClusterValue('server_name') !== '$NODE')
    addClusterError('server_name', 'Each node needs its own name.', 'Write `server_name: $NODE` below `cluster`.');
  if (
    !getClusterValue('server_address').includes('$ADDRESS') &&
    !preseed.getText('config', 'core.https_address').includes('$ADDRESS')
  )
    addClusterError(
      'server_address',
      'Each node needs its own address.',
      'Write `server_address: $ADDRESS:8443` below `cluster`.',
    );
  if (hasToken && token !== '$TOKEN')
    addClusterError('cluster_token', 'This token is for another cluster.', 'Write `cluster_token: $TOKEN`.');
  if (!hasToken) checkJoinWithoutToken(preseed);
}

/** Checks a join preseed without a token, which needs the address and the certificate of the cluster instead. */
function checkJoinWithoutToken(preseed: PreseedText): void {
  const getClusterValue = (key: string) => preseed.getText('cluster', key);
  const addClusterError = (key: string, message: string, fix: string) =>
    preseed.addError(['cluster', key], message, fix);
  const peerAddress = getClusterValue('cluster_address');
  if (peerAddress === '') {
    addClusterError(
      'cluster_token',
      'The preseed does not say which cluster to join.',
      'Write `cluster_token: $TOKEN` below `cluster`.',
    );
    return;
  }
  if (!peerAddress.includes('$BOOTSTRAP_ADDRESS') && !isNodeAddress(peerAddress))
    addClusterError(
      'cluster_address',
      `"${peerAddress}" is not in this lab.`,
      'Write `cluster_address: $BOOTSTRAP_ADDRESS:8443`.',
    );
  const certificateFix = 'Write `cluster_certificate: "$CERTIFICATE"` instead.';
  const path = getClusterValue('cluster_certificate_path');
  if (path !== '') addClusterError('cluster_certificate_path', `The nodes have no file ${path}.`, certificateFix);
  else if (!getClusterValue('cluster_certificate').includes('$CERTIFICATE'))
    addClusterError('cluster_certificate', 'The certificate of the cluster is missing.', certificateFix);
}
