import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/**
 * Files that OVN's own programs wrote. Both of the site have the same rows: the switches `ls0` and `büro`, a router,
 * and one of each thing that is left out of a load and that OVN 23.03 has. The lab has the switch `ls0`, and listens on
 * `ptcp:6641`.
 */
type Name = 'site-23.03-clustered' | 'site-23.03-backup' | 'lab-25.03-standalone';

/** The absolute path of a recorded Northbound. */
export const northboundPath = (name: Name): string =>
  fileURLToPath(new URL(`../../fixtures/ovn/${name}.db`, import.meta.url));

/** Its bytes. */
export const northboundFile = (name: Name): Buffer => readFileSync(northboundPath(name));
