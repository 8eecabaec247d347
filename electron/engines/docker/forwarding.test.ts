import { expect, test } from 'vitest';
import { detectForwardingProblems } from './forwarding.ts';

const notes = (bridged: string | null, chain: string | null, nftables = false) =>
  detectForwardingProblems({
    readBridgeFilterSetting: () => Promise.resolve(bridged),
    readIptablesRules: () => Promise.resolve(chain),
    usesNftables: () => Promise.resolve(nftables),
  });
/** The rules that Docker 20.10 and netavark 1.4 create. */
const dropping = `-P FORWARD DROP
-A FORWARD -j DOCKER-USER
-A FORWARD -i br-86db6618a61b -o br-86db6618a61b -j ACCEPT
-A FORWARD -m comment --comment "netavark firewall plugin rules" -j NETAVARK_FORWARD
`;

test('a policy that drops bridged packets is reported with its fix', async () => {
  expect(await notes('1\n', dropping)).toEqual([
    {
      missingAbilities: ['internal-traffic'],
      message: 'The packet filter of this machine drops traffic between Podman nodes.',
      why: expect.stringContaining('the policy of the FORWARD chain to DROP') as string,
      fix: expect.stringMatching(/^(sudo )?iptables -I FORWARD -i podman\+ -o podman\+ -j ACCEPT$/) as string,
    },
  ]);
});

test('nothing is reported if bridged packets are accepted or not filtered', async () => {
  expect(await notes('1\n', dropping.replace('DROP', 'ACCEPT'))).toEqual([]);
  expect(await notes('1\n', dropping.replace('-A', '-A FORWARD -i podman+ -o podman+ -j ACCEPT\n-A'))).toEqual([]);
  expect(await notes('0\n', dropping)).toEqual([]);
  expect(await notes(null, dropping)).toEqual([]);
});

test('a rule also counts with a comment, and in a chain that every packet passes', async () => {
  const accept = '-i podman+ -o podman+ -m comment --comment "for \\"labs\\"" -j ACCEPT\n';
  expect(await notes('1\n', `${dropping}-A DOCKER-USER ${accept}`)).toEqual([]);
  expect(await notes('1\n', `${dropping}-A INPUT ${accept}`)).toHaveLength(1);
});

test('a packet filter that cannot be read is reported without a fix', async () => {
  expect(await notes('1\n', null)).toMatchObject([
    { missingAbilities: [], message: expect.stringContaining('might drop traffic') as string, fix: '' },
  ]);
});

test('with nftables, the nodes have no way out until two rules accept their traffic', async () => {
  const [note] = await notes('0\n', dropping, true);
  expect(note?.message).toBe('The packet filter of this machine drops traffic of Podman nodes.');
  expect(note?.missingAbilities).toEqual(['downloads']);
  expect((await notes('1\n', dropping, true))[0]?.missingAbilities).toEqual([
    'downloads',
    'traffic',
    'internal-traffic',
  ]);
  const rules = (note?.fix ?? '').split(' && ').map((command) => command.replace(/^(sudo )?iptables -I/, '-A'));
  expect(rules).toEqual([
    '-A FORWARD -i podman+ -j ACCEPT',
    '-A FORWARD -o podman+ -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT',
  ]);
  expect(await notes('1\n', `${dropping}${rules.join('\n')}\n`, true)).toEqual([]);
});
