import { beforeAll, expect, test, vi } from 'vitest';
import { deployOperatedLab } from './operated-lab.ts';
import { buildCli, quorate } from './quorate.ts';

beforeAll(buildCli, 300_000);
vi.setConfig({ testTimeout: 900_000 });

const wrap = (program: string, script: string) =>
  `install /dev/stdin /usr/local/bin/${program} <<'END'\n#!/bin/sh\n${script}\nEND`;

/**
 * A third node whose `lxd init` does not return, although the daemon has joined. The quorum needs its vote, because
 * node-2 hangs.
 */
async function slowJoin() {
  const lab = await deployOperatedLab('members-slow-join', 'lxd', '--nodes', '2');
  await lab.read(
    'node-1',
    wrap('lxc', '[ "$2" != add ] || until [ -e /tmp/go ]; do sleep 0.2; done; exec /usr/bin/lxc "$@"'),
  );
  const adding = quorate('member', 'add', lab.name);
  await lab.read(
    'node-3',
    wrap('lxd', '[ "$1" = init ] || exec /usr/bin/lxd "$@"; /usr/bin/lxd "$@"; rm "$0"; sleep 600'),
  );
  await lab.read('node-1', 'touch /tmp/go');
  await lab.read('node-1', 'lxd sql local "SELECT count(*) FROM raft_nodes WHERE role = 0" | grep -w 3');
  await lab.read('node-3', '[ ! -e /usr/local/bin/lxd ] && touch /var/lib/lxd/not-erased');
  await lab.read('node-2', 'pkill -STOP -x lxd');
  const expectIntact = async () => {
    expect(await lab.sh('node-3', 'test -e /var/lib/lxd/not-erased')).toMatchObject({ exitCode: 0 });
    await lab.read('node-1', `timeout 20 lxd sql global "UPDATE profiles SET description = random()"`);
  };
  return { lab, adding, expectIntact };
}

test('a join that is only slow counts as done', async () => {
  const { adding, expectIntact } = await slowJoin();
  const { exitCode, stderr } = await adding;
  await expectIntact();
  expect(exitCode, stderr).toBe(0);
});

test('neither the retry nor the undo erases a node that hangs with a needed vote', async () => {
  const { lab, adding, expectIntact } = await slowJoin();
  await lab.read('node-3', 'pkill -STOP -x lxd');
  expect(await adding).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('node-3 is kept') });
  await lab.read('node-3', 'pkill -CONT -x lxd');
  await expectIntact();
});
