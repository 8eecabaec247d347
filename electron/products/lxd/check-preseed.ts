import { isMap } from 'yaml';
import type { WireError } from '../../../shared/errors.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import { checkObjects, type PreseedSettings } from './check-preseed-objects.ts';
import type { Dialect } from './dialect.ts';
import { PreseedText, type PreseedKey } from './preseed-text.ts';
import { uses } from './preseed.ts';

/**
 * The keys of `cluster` that both products know (`InitClusterPreseed` in their API). LXD also has `cluster_password`.
 */
const clusterKeys = [
  ...['server_name', 'enabled', 'member_config', 'cluster_address', 'cluster_certificate', 'server_address'],
  ...['cluster_token', 'cluster_certificate_path'],
];

/**
 * Everything in a preseed that cannot work in a lab, so that it is found before anything is created. LXD would report
 * it only after the nodes have started, one mistake at a time. What is refused here was tried with LXD 5.0.2, which
 * reads preseeds strictly (`yaml.UnmarshalStrict`).
 */
export function checkPreseed(key: PreseedKey, text: string, setting: PreseedSettings): readonly WireError[] {
  const preseed = new PreseedText(text, key);
  const { yaml } = preseed;
  if (yaml.map === null) {
    for (const { at, message, fix } of yaml.faults) preseed.refuse(at, message, fix);
    const fix = `Write its lines below \`${key}: |\`, or pass a file with \`quorate deploy … --set-file ${key}=FILE\`.`;
    if (yaml.isEmpty) preseed.refuse(undefined, 'The preseed is empty.');
    else if (yaml.faults.length === 0)
      preseed.refuse(
        undefined,
        'A preseed consists of `key: value` lines. This is not one, and a path is not read here.',
        fix,
      );
    return preseed.mistakes;
  }
  checkKeys(preseed, setting.dialect);
  if (key === 'joinPreseed') checkJoin(preseed);
  else checkBootstrap(preseed, setting);
  checkObjects(preseed, setting);
  if (!setting.separate && uses(text, 'API_ADDRESS'))
    preseed.refuse(
      preseed.placeOf('$API_ADDRESS'),
      '$API_ADDRESS needs a second network.',
      'Turn on separate networks.',
    );
  return preseed.mistakes;
}

function checkKeys(preseed: PreseedText, dialect: Dialect): void {
  const { yaml } = preseed;
  const known = [...clusterKeys, ...(dialect.hasPassword ? ['cluster_password'] : [])];
  const refuseUnknown = (map: unknown, keys: readonly string[]) => {
    for (const { key, keyNode } of yaml.entries(map)) {
      if (keys.includes(key) || key === '<<') continue;
      const near = didYouMean(key, keys);
      const fix = near === null ? 'Remove it.' : `Did you mean \`${near}\`?`;
      preseed.refuse(yaml.placeOf(keyNode), `${dialect.title} has no \`${key}\` here.`, fix);
    }
  };
  refuseUnknown(yaml.map, dialect.preseedKeys);
  refuseUnknown(yaml.find(['cluster']), known);
}

function checkBootstrap(preseed: PreseedText, { dialect }: PreseedSettings): void {
  if (!isMap(preseed.yaml.find(['cluster']))) {
    const message = 'This preseed is for a single machine, because it has no `cluster`.';
    refuseSingle(preseed, message, 'server_name: $NODE', 'enabled: true');
  } else if (preseed.value('cluster', 'cluster_token') !== '' || preseed.value('cluster', 'cluster_address') !== '') {
    preseed.refuse(
      ['cluster'],
      'This preseed joins a cluster, but the first node creates one.',
      'Use it as join preseed.',
    );
    return;
  } else {
    checkEnabled(preseed);
    const name = preseed.value('cluster', 'server_name');
    if (name !== '$NODE' && name !== 'node-1')
      preseed.refuse(['cluster', 'server_name'], nameMessage(name), 'Write `server_name: $NODE`.');
  }
  checkAddresses(preseed, dialect);
}

/** @param lines what is missing below `cluster` */
function refuseSingle(preseed: PreseedText, message: string, ...lines: readonly string[]): void {
  const isThere = preseed.yaml.find(['cluster']) !== undefined;
  const how = isThere ? 'Replace this line with:' : 'Add these lines at the end:';
  const missing = preseed.lines('cluster:', ...lines.map((line) => `  ${line}`));
  preseed.refuse(isThere ? ['cluster'] : undefined, message, `${how}${missing}`);
}

const nameMessage = (name: string) =>
  name === '' ? 'The name of the node is missing.' : `The first node is not named "${name}".`;

function checkEnabled(preseed: PreseedText): void {
  // The words of YAML 1.1, which both products read.
  if (!/^(?:true|yes|on|y)$/i.test(preseed.value('cluster', 'enabled')))
    preseed.refuse(['cluster', 'enabled'], '`cluster` is not enabled.', 'Write `enabled: true` below `cluster`.');
}

/**
 * Whether a node can have this address. Its name is one, too, and literal ones are possible in the range of Quorate's
 * networks.
 */
const isOwn = (address: string) => /\$(?:API_)?ADDRESS\b|^(?:\$NODE|node-1)\b|^172\.(?:2[89]|3[01])\./.test(address);
/** The first node listens on all its addresses, or only on this machine. */
const isLocal = (address: string) =>
  /^(?:\[::\]|0\.0\.0\.0|\*|127\.\d+\.\d+\.\d+|\[::1\]|localhost)?(?::\d+)?$/.test(address);

/**
 * The other members need an address of the first node: `cluster.https_address`, or `core.https_address` if that is
 * missing.
 */
function checkAddresses(preseed: PreseedText, { title }: Dialect): void {
  const [core, cluster] = ['core.https_address', 'cluster.https_address'].map((key) => preseed.value('config', key));
  const write = (key: string) => `Write \`${key}: $ADDRESS:8443\` below \`config\`.`;
  const check = (key: string, address: string, canBeLocal: boolean) => {
    if (isOwn(address) || (canBeLocal && isLocal(address))) return;
    const message = isLocal(address)
      ? `Other nodes cannot connect to "${address}".`
      : `"${address}" is not an address of the node.`;
    preseed.refuse(['config', key], message, write(key));
  };
  if (!core && !cluster)
    preseed.refuse(['config'], `${title} needs an address for the cluster.`, write('core.https_address'));
  if (core) check('core.https_address', core, Boolean(cluster));
  if (cluster) check('cluster.https_address', cluster, false);
}

function checkJoin(preseed: PreseedText): void {
  const value = (key: string) => preseed.value('cluster', key);
  const refuse = (key: string, message: string, fix: string) => preseed.refuse(['cluster', key], message, fix);
  if (!isMap(preseed.yaml.find(['cluster']))) {
    const lines = ['enabled: true', 'server_address: $ADDRESS:8443', 'cluster_token: $TOKEN'];
    refuseSingle(preseed, 'This preseed does not join a cluster.', ...lines);
    return;
  }
  checkEnabled(preseed);
  const token = value('cluster_token');
  // A token contains the name. The product uses that one, whatever the preseed says.
  if (token === '' && value('server_name') !== '$NODE')
    refuse('server_name', 'Each node needs its own name.', 'Write `server_name: $NODE` below `cluster`.');
  if (
    !value('server_address').includes('$ADDRESS') &&
    !preseed.value('config', 'core.https_address').includes('$ADDRESS')
  )
    refuse(
      'server_address',
      'Each node needs its own address.',
      'Write `server_address: $ADDRESS:8443` below `cluster`.',
    );
  if (token !== '' && token !== '$TOKEN')
    refuse('cluster_token', 'This token is for another cluster.', 'Write `cluster_token: $TOKEN`.');
  if (token === '') checkPeer(preseed);
}

/** Without a token, a node needs the address and the certificate of the cluster. */
function checkPeer(preseed: PreseedText): void {
  const value = (key: string) => preseed.value('cluster', key);
  const refuse = (key: string, message: string, fix: string) => preseed.refuse(['cluster', key], message, fix);
  const peer = value('cluster_address');
  if (peer === '') {
    refuse(
      'cluster_token',
      'The preseed does not say which cluster to join.',
      'Write `cluster_token: $TOKEN` below `cluster`.',
    );
    return;
  }
  if (!peer.includes('$BOOTSTRAP_ADDRESS') && !isOwn(peer))
    refuse('cluster_address', `"${peer}" is not in this lab.`, 'Write `cluster_address: $BOOTSTRAP_ADDRESS:8443`.');
  const write = 'Write `cluster_certificate: "$CERTIFICATE"` instead.';
  const path = value('cluster_certificate_path');
  if (path !== '') refuse('cluster_certificate_path', `The nodes have no file ${path}.`, write);
  else if (!value('cluster_certificate').includes('$CERTIFICATE'))
    refuse('cluster_certificate', 'The certificate of the cluster is missing.', write);
}
