import { beforeAll, expect, it, vi } from 'vitest';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { getLeaderNodeName, setUpFolderLab } from './folder-lab.ts';
import { inspectWithCli, startQuorate } from './quorate.ts';
import { expectSafety } from '../runner/safety.ts';

const lab = setUpFolderLab('ovn-active-backup', 'restore');
vi.setConfig({ testTimeout: 480_000 });
beforeAll(() => expectQuorateSucceeds('deploy', 'ovn-active-backup', '--name', lab.name), 480_000);

const databases = [
  { name: 'OVN_Northbound', port: 6641 },
  { name: 'OVN_Southbound', port: 6642 },
];

/**
 * A client that keeps writing to one server until /tmp/stop exists, and prints each kind of result. A write is
 * `late` if it was acknowledged after /tmp/promoted was created. The client deletes its row in the same transaction,
 * so that the drill's guard finds no data of a user.
 */
const formatClient = (address: string, { name, port }: (typeof databases)[number]) => {
  const transaction = JSON.stringify([
    name,
    { op: 'insert', table: 'Address_Set', row: { name: 'probe' } },
    { op: 'delete', table: 'Address_Set', where: [['name', '==', 'probe']] },
  ]);
  return `until [ -e /tmp/stop ]; do
    case $(ovsdb-client --timeout=1 transact tcp:${address}:${port} '${transaction}' 2>&1) in
      *'"count":1'*) [ -e /tmp/promoted ] && echo late || echo written;; *'read only'*|*read-only*) echo refused;; *) echo unreachable;;
    esac; sleep 0.05; done | sort -u`;
};

it.for(['kill', 'pause', 'cut'])('an old active server takes no write while it rejoins after a %s', async (fault) => {
  const view = await lab.healthy();
  const old = getLeaderNodeName(view);
  const address = view.nodes.find(({ name }) => name === old)?.addresses[0]?.address ?? expect.fail('no address');
  await lab.on('node-3', 'rm -f /tmp/stop /tmp/promoted');
  const clients = databases.map((database) => lab.on('node-3', formatClient(address, database)));
  const { child, ended } = startQuorate(['drill', lab.name, '--fault', fault, '--restore']);
  const waitForStep = (title: RegExp) =>
    Promise.race([
      ended,
      new Promise((resolve) => child.stderr.on('data', (bytes: Buffer) => title.test(String(bytes)) && resolve(null))),
    ]);
  /** Halts the drill during `task`, so that the task happens at a known point of it. */
  const whileHalted = <T>(task: () => Promise<T>) => {
    child.kill('SIGSTOP');
    return task().finally(() => child.kill('SIGCONT'));
  };
  await waitForStep(/✓.*Promote another/);
  const compared = waitForStep(/✓.*Check what only/);
  await whileHalted(() => lab.on('node-3', 'touch /tmp/promoted'));
  await compared;
  const shown = await whileHalted(() => inspectWithCli(lab.name));
  const { exitCode, stderr } = await ended;
  await lab.healthy();
  await lab.on('node-3', 'touch /tmp/stop');
  expect(exitCode, stderr).toBe(0);
  for (const results of await Promise.all(clients)) {
    expectSafety('second-primary', () => expect(results).not.toContain('late'));
    expect(results.split('\n')).toEqual(['refused', 'unreachable', 'written']);
  }
  expect(computeVerdict(shown, shown.at).text).toBe(`${old} is rejoining`);
  expect(shown.warnings.map(({ code }) => code)).toEqual(['change/running', 'work/rejoin']);
});
