import { expect, test } from 'vitest';
import { parsePeerConnections } from './peer-connections.ts';

test('established connections of /proc/net/tcp, as the kernel prints them', () => {
  const text = [
    // Recorded on a backup at 10.231.7.12: its listener, and its connection to 10.231.7.11:6641.
    '00000000:19F1 00000000:0000 0A',
    '0C07E70A:83B8 0B07E70A:19F1 01',
    // CLOSE_WAIT: the source is gone.
    '0C07E70A:83B9 0D07E70A:19F1 08',
    // From tcp6, mapped.
    '0000000000000000FFFF00000C07E70A:83BA 0000000000000000FFFF00000E07E70A:19F2 01',
    '',
  ].join('\n');
  expect(parsePeerConnections(text)).toEqual([
    { address: '10.231.7.11', port: 6641 },
    { address: '10.231.7.14', port: 6642 },
  ]);
  expect(parsePeerConnections('')).toEqual([]);
});
