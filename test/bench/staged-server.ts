import { pino } from 'pino';
import { createStubHandlers } from '../fakes/rpc/handlers.ts';
import { startWebServer } from '../../electron/web/web-server.ts';
import type { EngineHealth } from '../../shared/model/engine.ts';
import type { LabEvent } from '../../shared/model/event.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { recipe } from '../e2e/lab/views.ts';

/** Quorate's web server and WebSocket with a fake lab. The benchmark sends its views. */
export interface StagedServer {
  /** URL of the lab's page. */
  readonly url: string;
  push(view: LabView): void;
  close(): Promise<void>;
}

const health: EngineHealth = {
  state: 'ready',
  engine: 'docker',
  version: '20.10.24',
  apiVersion: '1.41',
  cores: 2,
  memoryMiB: 24_576,
  tried: [],
  message: '',
  fix: '',
};

/**
 * Starts Quorate's web server with fake handlers that serve this lab view and these events.
 * @param folder the absolute path of the built page
 */
export async function openStagedServer(
  folder: string,
  view: LabView,
  events: readonly LabEvent[],
): Promise<StagedServer> {
  let currentView = view;
  const watchers = new Set<(view: LabView) => void>();
  const constantTopic =
    <V>(value: V) =>
    (_input: unknown, push: (value: V) => void) => {
      push(value);
      return () => undefined;
    };
  const handlers = createStubHandlers({
    calls: {
      'engine.look': async () => health,
      'recipe.list': async () => [recipe],
      'terminal.list': async () => [],
      'lab.script': async () => ({ script: '#!/bin/sh\n' }),
    },
    topics: {
      engine: constantTopic(health),
      labs: constantTopic([]),
      runs: constantTopic([]),
      events: constantTopic(events),
      lab: (_input, push) => {
        watchers.add(push);
        push(currentView);
        return () => watchers.delete(push);
      },
    },
  });
  const server = await startWebServer({ handlers, rendererFolder: folder, port: 0, log: pino({ level: 'silent' }) });
  return {
    url: `${server.url}&/lab/${encodeURIComponent(view.name)}`,
    push: (next) => {
      currentView = next;
      for (const push of watchers) push(next);
    },
    close: () => server.close(),
  };
}
