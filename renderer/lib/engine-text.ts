import type { EngineHealth } from '../../shared/model/engine.ts';
import type { MarkKind } from '../parts/kinds.ts';
import { memory } from './format.ts';
import { words } from './words.ts';

/** The state of the container engine in one line of the top bar. */
export interface EngineStatus {
  readonly mark: MarkKind;
  readonly tone: 'plain' | 'danger' | 'dim';
  readonly title: string;
  /** Cores and memory, or `''` if unknown. */
  readonly facts: string;
}

/** While there is no connection to the backend. */
export const engineUnknown: EngineStatus = { mark: 'todo', tone: 'dim', title: words.engine.unknown, facts: '' };

/** @param health null until the backend has sent it */
export function engineStatus(health: EngineHealth | null): EngineStatus {
  if (health === null || health.state === 'looking')
    return { mark: 'run', tone: 'dim', title: words.engine.looking, facts: '' };
  const engine = engineName(health);
  switch (health.state) {
    case 'ready':
      return {
        mark: 'ok',
        tone: 'plain',
        title: words.engine.ready(engine, health.version ?? ''),
        facts: words.engine.facts(health.cores, health.memoryMiB === null ? null : memory(health.memoryMiB)),
      };
    case 'missing':
      return { mark: 'danger', tone: 'danger', title: words.engine.none, facts: '' };
    case 'denied':
      return { mark: 'danger', tone: 'danger', title: words.engine.denied(engine), facts: '' };
    case 'stopped':
      return { mark: 'danger', tone: 'danger', title: words.engine.stopped(engine), facts: '' };
  }
}

/** `Docker`, `Podman`, or a general name if there is no engine. */
export function engineName(health: EngineHealth): string {
  if (health.engine === null) return words.engine.any;
  return health.engine.charAt(0).toUpperCase() + health.engine.slice(1);
}

/**
 * The text of a notice below its title: the message without a first sentence that repeats the title, and all tried
 * sockets that the message does not mention.
 */
export function engineReason(
  { message, tried }: EngineHealth,
  title: string,
): Pick<EngineHealth, 'tried'> & { text: string } {
  const text = message.startsWith(`${title}. `) ? message.slice(title.length + 2) : message;
  const placeOf = (line: string) => line.split(': ')[0] ?? line;
  return { text, tried: tried.filter((line) => !message.includes(line) && !message.includes(placeOf(line))) };
}
