import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Agent } from './agent.ts';
import { openKeys } from './keys.ts';

test.skipIf(process.platform === 'win32')('leaves the serial port alone until the machine has resumed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-agent-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const order: string[] = [];
  const port = createServer((socket) => {
    order.push('connected');
    socket.destroy();
  });
  await once(port.listen(join(folder, 'port')), 'listening');
  onTestFinished(() => void port.close());
  const agent = new Agent(join(folder, 'port'), (await openKeys(join(folder, 'keys.json'))).private);

  void agent.whileResuming(setTimeout(200).then(() => void order.push('resumed')));
  const ready = agent.ready();
  await once(port, 'connection');
  agent.close();
  await expect(ready).rejects.toThrow('The node is not running');
  expect(order).toEqual(['resumed', 'connected']);
});
