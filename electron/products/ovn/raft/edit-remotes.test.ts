import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { getNodeAddresses } from '../../../core/recipes/lab-objects.ts';
import { raftDatabases } from './commands.ts';
import { listRemoteEdits, type ServerChange } from './edit-remotes.ts';

const server = (number: number) => getNodeAddresses(`node-${number}`, { mgmt: '10.0.0', underlay: '10.0.1' });
const [first, second, third] = [server(1), server(2), server(3)];

function edit(list: string, change: Omit<ServerChange, 'transport'>): string {
  const southbound = raftDatabases[1] ?? expect.fail('no Southbound');
  const program = listRemoteEdits(southbound, { ...change, transport: 'tcp' }).join('; ');
  return execFileSync('sed', ['-E', program], { input: list, encoding: 'utf8' });
}

describe.skipIf(process.platform !== 'linux')('a list of remotes', () => {
  it.for([
    ['tcp:10.0.0.12:6642,tcp:10.0.0.11:6642', ',tcp:10.0.0.13:6642'],
    ['tcp:node-1:6642, tcp:node-2:6642', ',tcp:node-3:6642'],
    ['tcp:10.0.0.11:6642,tcp:10.0.0.13:6642', ''],
    ['tcp:10.0.0.11:16642,tcp:10.0.0.12:16642', ''],
    ['unix:/run/relay.sock', ''],
  ] as const)('such as %s only gets a new server if it names others', ([list, suffix]) => {
    expect(edit(list, { servers: [first, second, third], added: [third] })).toBe(list + suffix);
  });

  it.for([
    ['tcp:10.0.0.13:6642,tcp:10.0.0.130:6642', 'tcp:10.0.0.130:6642'],
    ['tcp:node-1:16642,tcp:node-3:16642,tcp:node-2:16642', 'tcp:node-1:16642,tcp:node-2:16642'],
    ['tcp:10.0.0.13:16642', 'tcp:10.0.0.11:6642,tcp:10.0.0.12:6642'],
  ] as const)('such as %s only loses a removed node, and never becomes empty', ([before, after]) => {
    expect(edit(before, { servers: [first, second], removed: [third] })).toBe(after);
  });

  it('gets all servers that it lacks', () => {
    const servers = [first, second, third];
    expect(edit('tcp:10.0.0.12:6642', { servers, added: servers })).toBe(
      'tcp:10.0.0.12:6642,tcp:10.0.0.11:6642,tcp:10.0.0.13:6642',
    );
  });

  it('loses the id of the old cluster in a recovery', () => {
    const list = 'tcp:10.0.0.11:6642,tcp:node-2:6642,tcp:10.0.0.13:6642,cid:0f3a-11';
    expect(edit(list, { servers: [second], removed: [first, third], isNewCluster: true })).toBe('tcp:node-2:6642');
  });
});
