import { once } from 'node:events';
import type { Page } from '@playwright/test';
import { WebSocket } from 'ws';

/** The environment in which {@link measureBackendMemory} can reach a backend. */
export const inspectableEnvironment = { NODE_OPTIONS: '--inspect=127.0.0.1:0' };

const mib = 2 ** 20;

/**
 * Collects a backend's garbage, and returns its heap with its buffers, and its resident memory, in MiB.
 * @param log the backend's log, which has the address of its inspector
 */
export async function measureBackendMemory(log: string): Promise<{ readonly heap: number; readonly resident: number }> {
  const socket = new WebSocket(/ws:\/\/127\.0\.0\.1\S+/.exec(log)?.[0] ?? 'no inspector');
  const signal = AbortSignal.timeout(60_000);
  const call = async (method: string, params = {}) => {
    socket.send(JSON.stringify({ id: 1, method, params }));
    return JSON.parse(String(await once(socket, 'message', { signal }).then(([data]) => data as Buffer))) as {
      result: { result: { value: NodeJS.MemoryUsage } };
    };
  };
  try {
    await once(socket, 'open', { signal });
    await call('HeapProfiler.collectGarbage');
    const { result } = await call('Runtime.evaluate', { expression: 'process.memoryUsage()', returnByValue: true });
    const { heapUsed, external, rss } = result.result.value;
    return { heap: (heapUsed + external) / mib, resident: rss / mib };
  } finally {
    socket.close();
  }
}

/** Collects a page's garbage, and returns its heap in MiB, and the number of its DOM nodes, also the detached ones. */
export async function measurePageMemory(page: Page): Promise<{ readonly heap: number; readonly nodes: number }> {
  const session = await page.context().newCDPSession(page);
  await session.send('HeapProfiler.collectGarbage');
  const { usedSize } = await session.send('Runtime.getHeapUsage');
  const { nodes } = await session.send('Memory.getDOMCounters');
  await session.detach();
  return { heap: usedSize / mib, nodes };
}
