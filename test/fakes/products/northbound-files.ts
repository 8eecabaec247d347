import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/**
 * The Northbound database files in the fixtures, written by OVN's own programs. Both `site` files have the same rows:
 * the switches `ls0` and `büro`, a router, and one of each kind of row in OVN 23.03 that Quorate omits when it loads a
 * database into a lab. The `lab` file has the switch `ls0`, and listens on `ptcp:6641`.
 */
type NorthboundFixtureName = 'site-23.03-clustered' | 'site-23.03-backup' | 'lab-25.03-standalone';

/** Returns the absolute path of a recorded Northbound database file. */
export const northboundPath = (name: NorthboundFixtureName): string =>
  fileURLToPath(new URL(`../../fixtures/ovn/${name}.db`, import.meta.url));

/** Reads a recorded Northbound database file. */
export const northboundFile = (name: NorthboundFixtureName): Buffer => readFileSync(northboundPath(name));
