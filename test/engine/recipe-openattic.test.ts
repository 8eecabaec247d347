import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openattic } from '../../electron/products/openattic/openattic.ts';
import { openManualFailoverLab, type ManualFailoverLab } from './by-hand-lab.ts';
import { expectLogs } from './expect-logs.ts';
import { expectReleasedKeys } from './expect-released-keys.ts';
import { waitForRelayCount } from './relays.ts';

const first = 'openattic01.yourdomain.com';
const second = 'openattic02.yourdomain.com';
const kind = 'openattic';

describe('two hosts with one database', () => {
  const name = `rec-openattic-${process.pid}`;
  let lab: ManualFailoverLab;

  beforeAll(async () => {
    lab = await openManualFailoverLab(name, openattic);
    const run = await lab.open.done(lab.open.runs.deploy({ recipe: kind, name }));
    console.info(`${kind}: ${(run.endedAt ?? 0) - run.startedAt} ms`);
  }, 600_000);
  afterAll(() => lab.open.close());

  it('have all keys that the releases printed', () => expectReleasedKeys(lab.open));

  it('show the same objects, and each command is carried out by the owner', async () => {
    const created = await lab.on('node-1', 'oaconfig', 'pools', 'create', 'pool2', '500', second);
    expect(created).toContain(`Done by ${second}, to which ${first} passed on POST`);
    await lab.on('node-2', 'oaconfig', 'volumes', 'create', 'data', '100', 'pool2');
    expect(await lab.on('node-1', 'oaconfig', 'volumes')).toMatch(/data +openattic02\.yourdomain\.com +pool2 +100/);
    expect(await lab.on('node-2', 'ls', '/srv/openattic/pools/pool2')).toBe('data');
    await expect(lab.on('node-1', 'oaconfig', 'volumes', 'create', 'more', '401', 'pool2')).rejects.toThrow(
      '400 MB free',
    );
    await expect(lab.on('node-1', 'oaconfig', 'pools', 'delete', 'pool2')).rejects.toThrow('still has volumes');
    await lab.waitFor(({ entities }) => {
      const volume = entities?.entities.find((one) => one.name === 'data');
      return volume?.on[0]?.node === 'node-2' ? null : 'no volume on node-2';
    });
  });

  // The agent only prints errors, and node-2 has no server.
  it('have lines in their logs', () => expectLogs(lab.open, ['openattic', 'node-2']));

  it('run one relay each for the agent and the database together', async () => {
    const { nodes } = await lab.inspect();
    expect(nodes).toHaveLength(2);
    await waitForRelayCount(lab.open.engine, nodes, 1);
  });

  it('refuse requests without a valid token', async () => {
    const url = 'localhost:8080/openattic/api/volumes';
    const status = (...header: string[]) =>
      lab.on('node-1', 'curl', '-so', '/dev/null', '-w', '%{http_code}', ...header, url);
    expect(await status()).toBe('401');
    expect(await status('-H', `Authorization: Token ${'0'.repeat(40)}`)).toBe('401');
    expect(await status('-H', `Authorization: Token ${await lab.on('node-2', 'oaconfig', 'token')}`)).toBe('200');
  });
});
