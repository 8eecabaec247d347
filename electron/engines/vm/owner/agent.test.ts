import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { MachineAgent } from './agent.ts';
import { loadOrCreateAgentKeys } from './keys.ts';

/** An agent whose serial port is a server that says nothing. */
async function openAgent() {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-agent-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const port = createServer();
  await once(port.listen(join(folder, 'port')), 'listening');
  onTestFinished(() => void port.close());
  const agent = new MachineAgent(
    join(folder, 'port'),
    (await loadOrCreateAgentKeys(join(folder, 'keys.json'))).private,
  );
  const connection = async () => ((await once(port, 'connection')) as [Socket])[0];
  return { agent, connection };
}

describe.skipIf(process.platform === 'win32')('the agent of a machine that resumes', () => {
  it('leaves the serial port alone until then', async () => {
    const { agent, connection } = await openAgent();
    let hasResumed = false;
    void agent.delayConnectingUntil(setTimeout(200).then(() => void (hasResumed = true)));
    const ready = agent.waitUntilReady();
    const socket = await connection();
    expect(hasResumed).toBe(true);
    agent.close();
    socket.destroy();
    await expect(ready).rejects.toThrow('The node is not running');
  });

  it('gives up a silent attempt after 5 s, even if an earlier one has failed at once', async () => {
    const { agent, connection } = await openAgent();
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
    onTestFinished(() => void vi.useRealTimers());
    await agent.delayConnectingUntil(Promise.resolve());
    const ready = agent.waitUntilReady();
    (await connection()).destroy();
    await once(await connection(), 'data');
    agent.close();
    vi.advanceTimersByTime(5000);
    await expect(ready).rejects.toThrow('Timed out while waiting for handshake');
  });
});
