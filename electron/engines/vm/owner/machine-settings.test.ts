import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { formatMachineSettings } from './machine-settings.ts';
import type { StoredNode } from './stored-node.ts';

export const node: StoredNode = {
  version: 1,
  id: 'b2f0',
  name: 'a-node-1',
  hostname: 'node-1',
  created: '',
  image: 'quorate/ovn:1',
  labels: {},
  environment: ['PATH=/bin', "WORDS=it's $HOME\nand more"],
  directory: '/',
  command: ['runit', 'a b'],
  memoryMiB: 256,
  interfaces: [
    { network: 'a-mgmt', cidr: '10.0.1.11/24', mac: '02:42:0a:00:01:0b' },
    { network: 'a-underlay', cidr: '10.0.2.11/24', mac: '02:42:0a:00:02:0b' },
  ],
  cut: [],
  started: null,
  finished: null,
  exitCode: null,
  volumes: [{ name: 'a-node-1-data', path: '/var/lib/data' }],
  hardware: { machine: 'pc-q35-7.2', cpu: 'host' },
};

/** Runs a line of shell after the settings, as the machine does. */
function inShell(line: string, withCommand = true): string {
  const settings = formatMachineSettings(node, {
    sshPublicKey: 'ssh-ed25519 AAAA quorate',
    runsMainProgram: withCommand,
  });
  return execFileSync('sh', ['-c', `${settings}\n${line}`], { encoding: 'utf8' });
}

test('describes the node in words that a shell reads back unchanged', () => {
  expect(inShell('printf "%s|" "$hostname" "$addresses" "$hosts" "$volumes" "$key"')).toBe(
    'node-1|10.0.1.11/24 10.0.2.11/24|10.0.1.11 node-1|volume0 /var/lib/data|ssh-ed25519 AAAA quorate|',
  );
  expect(inShell('eval "$environment"; printf %s "$WORDS"')).toBe("it's $HOME\nand more");
  expect(inShell('eval "set -- $command"; printf "%s|" "$@"')).toBe('runit|a b|');
});

test('leaves out the first program if only files are needed', () => {
  expect(inShell('printf "[%s]" "$command"', false)).toBe('[]');
});
