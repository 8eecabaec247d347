import { beforeAll, expect, test } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { quorateOk, deployOperatedLab } from './operated-lab.ts';
import { buildCli } from './quorate.ts';

beforeAll(buildCli, 300_000);

async function olderLab(purpose: string) {
  const lab = await deployOperatedLab(purpose, 'ovn-raft', '--set', 'version=previous');
  await lab.read(
    'node-1',
    'ovn-nbctl --wait=hv acl-add "$(ovn-nbctl --bare --columns=name list logical_switch | head -1)" to-lport 1000 ip allow-related',
  );
  return {
    ...lab,
    upgrade: (node: string, ...settings: string[]) =>
      quorateOk('do', lab.name, 'upgrade', node, '--yes', ...settings.flatMap((one) => ['--set', one])),
    /** Waits until the lab is not green, and a warning says this. */
    says: (words: RegExp) =>
      lab.seen(
        (view: LabView) =>
          !computeVerdict(view, Date.now()).healthy && view.warnings.some((one) => words.test(JSON.stringify(one))),
      ),
    async expectUpgraded() {
      await quorateOk('do', lab.name, 'upgrade', '--yes');
      await lab.green();
      await lab.read(
        'node-1',
        'ovn-nbctl --timeout=20 --wait=hv --may-exist ls-add new && ping -c1 -W2 -I vm1 10.0.0.3',
      );
    },
  };
}

const nodes = ['node-1', 'node-2', 'node-3'];

test('old schemas, and then old controllers, are named until they are upgraded', { timeout: 600_000 }, async () => {
  const lab = await olderLab('central-first');
  for (const node of nodes) await lab.upgrade(node, 'part=central', 'pin=false', 'convert=no');
  await lab.says(/database\/old-schema/);
  await lab.upgrade('node-1', 'part=central', 'pin=false', 'convert=now');
  await lab.says(/error parsing/);
  await lab.read('node-3', 'ovs-vsctl set open_vswitch . external_ids:ovn-match-northd-version=true');
  await lab.says(/node-3.*mismatch with northd/);
  await lab.expectUpgraded();
});

test(
  'an old server that cannot read the conversion keeps crashing until it is upgraded',
  { timeout: 600_000 },
  async () => {
    const lab = await olderLab('converted-early');
    for (const node of ['node-1', 'node-2']) await lab.upgrade(node, 'part=central');
    // Only a newer leader writes a conversion that the older server cannot read.
    await quorateOk('stop', lab.name, 'node-3');
    await lab.upgrade('node-1', 'part=central', 'convert=now', 'force=true');
    await quorateOk('start', lab.name, 'node-3');
    const { warnings } = await lab.says(/keeps crashing on node-3/);
    expect(warnings.find(({ code }) => code === 'replica/crashing')?.remedies).toMatchObject([{ action: 'upgrade' }]);
    await lab.upgrade('node-3', 'part=central');
    await lab.expectUpgraded();
  },
);
