import type { EngineEvent, FoundNode } from '../../../electron/engines/found-resources.ts';

/** The event stream of a FakeEngine: delivers node and network events to subscribers. */
export class FakeEvents {
  private readonly listeners = new Set<{ onEvent: (event: EngineEvent) => void; onEnd: () => void }>();

  constructor(private readonly now: () => number) {}

  follow(onEvent: (event: EngineEvent) => void, onEnd: () => void, signal: AbortSignal): void {
    const listener = { onEvent, onEnd };
    this.listeners.add(listener);
    signal.addEventListener('abort', () => this.listeners.delete(listener), { once: true });
  }

  /**
   * Sends an event after the call that caused it has returned, because events of a real engine use another
   * connection.
   */
  send(event: Omit<EngineEvent, 'at' | 'exitCode'>, exitCode: number | null = null): void {
    const listeners = [...this.listeners];
    const fullEvent = { ...event, at: this.now(), exitCode };
    queueMicrotask(() => {
      for (const { onEvent } of listeners) onEvent(fullEvent);
    });
  }

  sendNode(found: FoundNode, action: string, exitCode: number | null = null): void {
    this.send({ kind: 'node', action, lab: found.lab, name: found.node, id: found.id }, exitCode);
  }

  /** Ends all subscriptions and notifies the subscribers, as when the engine becomes unreachable. */
  end(): void {
    for (const listener of [...this.listeners]) listener.onEnd();
    this.listeners.clear();
  }

  /** Removes all subscribers without notifying them. */
  close(): void {
    this.listeners.clear();
  }
}
