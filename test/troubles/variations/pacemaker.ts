import {
  databaseClone,
  buildConfigurationStep,
  databaseResource,
} from '../../../electron/products/ovn/pacemaker/troubles/scripts.ts';
import type { Trouble } from '../../../electron/core/recipes/troubles/trouble.ts';
import { commandVariation, linkVariations, variation } from './common.ts';

const configurationVariation = (title: string, script: string) => variation(title, buildConfigurationStep(script));

/**
 * The variations for OVN under Pacemaker: configuration changes and faults under which Quorate's verdict must stay
 * true. They apply however clients find the promoted server.
 */
export const pacemakerVariations: readonly Trouble[] = [
  configurationVariation('the promoted node is in maintenance', 'pcs node maintenance $leader'),
  configurationVariation('a backup is in maintenance', 'pcs node maintenance $follower'),
  configurationVariation('the databases are unmanaged', `pcs resource unmanage ${databaseResource}`),
  configurationVariation('a backup is banned', `pcs resource ban ${databaseClone} $other`),
  configurationVariation(
    'a rule pins the promoted role',
    `pcs constraint location ${databaseClone} rule role=Promoted score=-INFINITY '#uname' ne $leader`,
  ),
  configurationVariation(
    'a move has left its constraint',
    `pcs resource move-with-constraint ${databaseClone} $follower --promoted`,
  ),
  configurationVariation('two servers may be promoted', `pcs resource meta ${databaseClone} promoted-max=2`),
  configurationVariation(
    'the promoted role needs a resource that cannot move',
    `pcs resource create anchor ocf:pacemaker:Dummy --disabled
pcs constraint location anchor rule score=-INFINITY '#uname' ne $leader
pcs resource enable anchor --wait=60
pcs constraint colocation add Promoted ${databaseClone} with anchor`,
  ),
  ...['freeze', 'ignore'].map((policy) =>
    configurationVariation(`no-quorum-policy is ${policy}`, `pcs property set no-quorum-policy=${policy}`),
  ),
  commandVariation('the cluster is stopped on a backup', 'other', 'pcs cluster stop'),
  ...linkVariations(5405, 6641),
];

/** Further variations for labs whose clients reach the promoted server through the virtual IP address. */
export const addressVariations: readonly Trouble[] = [
  configurationVariation('the address avoids a backup', 'pcs constraint location VirtualIP avoids $follower'),
  configurationVariation(
    'the colocation is deleted',
    `pcs resource meta VirtualIP resource-stickiness=100\npcs constraint colocation delete VirtualIP ${databaseClone}`,
  ),
];
