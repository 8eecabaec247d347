import { pino } from 'pino';
import { handlersWith } from '../fakes/rpc/handlers.ts';
import { openBrowserDoor } from '../../electron/serve/browser-door.ts';
import type { EngineHealth } from '../../shared/model/engine.ts';
import type { LabEvent } from '../../shared/model/event.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { LogicalNetwork } from '../../shared/network/network.ts';
import { recipe } from '../e2e/lab/views.ts';

/** Quorate's web server and WebSocket with a fake lab. The benchmark sends its views. */
export interface StagedDoor {
  /** URL of the lab's page. */
  readonly url: string;
  push(view: LabView): void;
  pushNetwork(network: LogicalNetwork): void;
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
 * @param folder absolute path of the built page
 * @param network what the Network view shows first
 */
export async function openStagedDoor(
  folder: string,
  view: LabView,
  events: readonly LabEvent[],
  network?: LogicalNetwork,
): Promise<StagedDoor> {
  let now = view;
  const watchers = new Set<(view: LabView) => void>();
  const networkWatchers = new Set<(network: LogicalNetwork) => void>();
  const still =
    <V>(value: V) =>
    (_input: unknown, push: (value: V) => void) => {
      push(value);
      return () => undefined;
    };
  const handlers = handlersWith({
    calls: {
      'engine.look': async () => health,
      'recipe.list': async () => [{ ...recipe, hasNetwork: true }],
      'terminal.list': async () => [],
      'lab.script': async () => ({ script: '#!/bin/sh\n' }),
    },
    topics: {
      engine: still(health),
      labs: still([]),
      runs: still([]),
      events: still(events),
      network: (_input, push) => {
        networkWatchers.add(push);
        if (network !== undefined) push(network);
        return () => networkWatchers.delete(push);
      },
      lab: (_input, push) => {
        watchers.add(push);
        push(now);
        return () => watchers.delete(push);
      },
    },
  });
  const door = await openBrowserDoor({ handlers, folder, port: 0, log: pino({ level: 'silent' }) });
  return {
    url: `${door.url}&/lab/${encodeURIComponent(view.name)}`,
    push: (next) => {
      now = next;
      for (const push of watchers) push(next);
    },
    pushNetwork: (next) => networkWatchers.forEach((push) => push(next)),
    close: () => door.close(),
  };
}
