import { beforeAll, describe, expect, test } from 'vitest';
import type { Dialect } from '../../electron/products/lxd/dialect.ts';
import type { LabView, Warning } from '../../shared/model/lab.ts';
import { verdictOf } from '../../shared/verdict/verdict.ts';
import { LxdActionLab } from '../engine/lxd-action-lab.ts';
import { breaksOf } from '../../electron/products/lxd/troubles/breaks.ts';

/** Breaks one lab in the ways that no trouble covers, and does what its warning says. The lab must then be healthy again. */
export function lxdAdvice(dialect: Dialect): void {
  const { kind, client } = dialect;
  const breaks = breaksOf(dialect);
  const lab = new LxdActionLab(dialect);
  let writes = 0;

  const sh = async (node: string, line: string) => expect(await lab.ask(node, 'sh', '-c', line)).not.toMatch(/^exit/);
  const write = (node: string, name = `advice-${writes++}`) =>
    lab.settles(
      node,
      ['timeout', '20', client, 'profile', 'create', name],
      (output) => !/^exit(?!.*exists)/s.test(output),
    );
  const shown = (view: LabView) => `${verdictOf(view, view.at).text}: ${JSON.stringify(view.warnings)}`;
  const follower = async () => {
    const leader = await lab.leader();
    return leader === 'node-3' ? 'node-2' : 'node-3';
  };

  async function warning(message: string): Promise<Warning> {
    let found: Warning | undefined;
    await lab.seen((view) => {
      found = view.warnings.find((one) => one.message.includes(message));
      return found === undefined ? shown(view) : null;
    });
    return found ?? expect.fail('no warning');
  }

  async function follow({ remedies = [] }: Warning): Promise<void> {
    const [remedy] = remedies;
    if (remedy?.do === 'action') await lab.do(remedy.action, remedy.node, remedy.settings);
    else expect.fail(`cannot follow ${JSON.stringify(remedy)}`);
  }

  async function isHealthy(): Promise<void> {
    await lab.seen((view) => {
      const { healthy, margin } = verdictOf(view, view.at);
      return healthy && margin === 1 && view.databases[0]?.clientCheck?.works === true ? null : shown(view);
    });
    for (const node of await lab.open.nodes()) await write(node);
  }

  describe(`the advice for ${kind}`, { timeout: 400_000 }, () => {
    beforeAll(async () => {
      await lab.open.done(lab.open.runs.deploy({ recipe: kind, name: lab.name, settings: { instances: true } }));
      await isHealthy();
    }, 300_000);

    test('trusts the members again after restarts have ended the cluster', async () => {
      await sh('node-1', breaks.allUntrusted);
      for (const node of await lab.open.nodes()) await sh(node, breaks.crash);
      await follow(await warning('does not trust'));
      await isHealthy();
    });

    // A daemon that had one listener for both addresses only opens that of the cluster again at its next start.
    const blocked = `${breaks.clientPortBlocked} && ${breaks.crash}`;
    test.each([
      ['a blocked port for clients', blocked, 'cannot reach', 'firewall', breaks.openPorts],
      ['a read-only folder', breaks.readOnly, 'Read-only file system', 'Allow writes', breaks.writable],
    ])('says what to do about %s', async (_what, line, message, fix, repair) => {
      const node = await follower();
      await sh(node, line);
      const found = await warning(message);
      expect([found.node, found.remedies, found.fix]).toEqual([node, undefined, expect.stringContaining(fix)]);
      await sh(node, repair);
      await isHealthy();
    });

    test('says what to do about a disk without inodes', async () => {
      await sh('node-1', breaks.noInodes);
      expect((await warning('no free inodes')).fix).toContain('Delete files');
      await sh('node-1', breaks.freeInodes);
      await isHealthy();
    });
  });
}
