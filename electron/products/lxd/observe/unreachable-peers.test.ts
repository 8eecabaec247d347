import { describe, expect, it, test } from 'vitest';
import { PeerReachability, parseTcpConnections, type TcpConnection } from './unreachable-peers.ts';

test('reads the connections of a node from /proc/net/tcp', () => {
  const text = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 0B1F1CAC:A3C2 0C1F1CAC:20FB 01 000001F4:00000000 01:00000021 00000003     0        0 512 3 0000000000000000 20 4 24 10 -1
   1: 0B1F1CAC:A3C4 0D1F1CAC:20FB 02 00000001:00000000 01:00000063 00000000     0        0 513 2 0000000000000000 100 0 0 10 -1
`;
  expect(parseTcpConnections(text)).toEqual([
    { localAddress: '0B1F1CAC:A3C2', peer: '172.28.31.12:8443', isEstablished: true, retransmissions: 3 },
    { localAddress: '0B1F1CAC:A3C4', peer: '172.28.31.13:8443', isEstablished: false, retransmissions: 0 },
  ]);
});

describe('a peer', () => {
  const connection = (local: string, retransmissions: number, established = true): TcpConnection => ({
    localAddress: local,
    peer: 'node-2',
    isEstablished: established,
    retransmissions,
  });

  it('is given more attempts while links are slow', () => {
    const isLost = (retransmissions: number) =>
      new PeerReachability().update([connection('a', retransmissions)], 600).has('node-2');
    expect([isLost(2), isLost(5)]).toEqual([false, true]);
  });

  /** Whether the peer is unreachable after each look. */
  const looks = (...all: readonly (readonly TcpConnection[])[]) => {
    const reachability = new PeerReachability();
    return all.map((connections) => reachability.update(connections).has('node-2'));
  };

  it('is unreachable once data was sent again twice, although an unused connection shows nothing', () => {
    const idle = connection('idle', 0);
    const sent = (times: number) => [idle, connection('raft', times)];
    expect(looks(sent(0), sent(1), sent(2), sent(3), sent(0))).toEqual([false, false, true, true, false]);
  });

  it('stays unreachable while new connections fail, and between two of them', () => {
    const failed = [connection('old', 5)];
    const opening = [connection('new', 0, false)];
    const good = [connection('third', 0)];
    expect(looks([connection('old', 0)], failed, [], opening, good)).toEqual([false, true, true, true, false]);
  });

  it('that was restarted is reachable by its new connection, while the old one still fails', () => {
    const old = (times: number) => connection('old', times);
    const fresh = connection('new', 0);
    expect(looks([old(0)], [old(4)], [old(5), fresh], [old(6), fresh])).toEqual([false, true, false, false]);
    // The initial poll cannot tell which one is newer.
    expect(looks([old(4), fresh], [old(5), fresh])).toEqual([false, false]);
  });
});
