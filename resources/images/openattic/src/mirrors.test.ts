import { expect, it } from 'vitest';
import { parseMirrors } from './mirrors.ts';

it('reads the state of each DRBD resource by the number of its device', () => {
  const status = 'version: 8.4.11\n\n10: cs:SyncSource ro:Primary/Secondary ds:UpToDate/Inconsistent C r-----\n';
  expect(parseMirrors(['resource a {\n  device /dev/drbd10;', 'resource "b" { device minor 1;'], status)).toEqual([
    { name: 'a', minor: 10, connection: 'SyncSource', role: 'Primary', disk: 'UpToDate' },
    { name: 'b', minor: 1, connection: 'Unconfigured', role: null, disk: null },
  ]);
});
