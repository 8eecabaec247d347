import { expect, test } from 'vitest';
import { readLocalFacts, parseLocalDatabaseOutput } from './local-database.ts';

const raft = [
  { id: '1', address: '172.28.31.11:8443', role: 'voter' },
  { id: '2', address: '172.28.31.32:8443', role: 'stand-by' },
];

test('reads the servers and the own address from a response and from a file', () => {
  const results = [
    { columns: ['id', 'address', 'role'], rows: raft.map(({ id, address }, role) => [Number(id), address, role]) },
    { columns: ['value'], rows: [['172.28.31.32:8443']] },
  ];
  expect(readLocalFacts({ Results: results })).toEqual({ raftServers: raft, address: '172.28.31.32:8443' });
  expect(parseLocalDatabaseOutput('1|172.28.31.11:8443|0\n2|172.28.31.32:8443|1\n172.28.31.32:8443\n')).toEqual({
    raftServers: raft,
    address: '172.28.31.32:8443',
  });
});

test('finds neither if the server is not clustered', () => {
  const none = [
    { columns: ['id', 'address', 'role'], rows: [[1, '', 0]] },
    { columns: ['value'], rows: null },
  ];
  expect(readLocalFacts({ Results: none })).toEqual({ raftServers: [], address: null });
  expect(parseLocalDatabaseOutput('1||0\n')).toEqual({ raftServers: [], address: null });
});
