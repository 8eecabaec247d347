import { fromWireError, type WireError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { requireEngine, type CliContext } from '../cli.ts';
import { formatJsonOutput } from '../json/outputs.ts';

/**
 * Runs `quorate events`: prints the events of a lab, one per line, until Ctrl-C or until the lab is gone. It also
 * subscribes to the lab's view, because events are only recorded while something observes the lab.
 */
export async function runEventsCommand(cli: CliContext, lab: string): Promise<void> {
  await requireEngine(cli);
  await new Promise<void>((resolve, reject) => {
    const onEnd = (error: WireError | null) => (error ? reject(fromWireError(error)) : resolve());
    const unsubscribes = [
      cli.client.subscribe('lab', { lab, usage: false }, () => undefined, onEnd),
      cli.client.subscribe('events', { lab }, (batch) => batch.forEach((event) => printEvent(cli, event)), onEnd),
    ];
    cli.signal.addEventListener('abort', () => {
      for (const unsubscribe of unsubscribes) unsubscribe();
      resolve();
    });
  });
}

function printEvent(cli: CliContext, event: LabEvent): void {
  const attributes = Object.entries(event.attributes).map(([name, value]) => `${name}=${value}`);
  const line = [event.timestamp, event.type, event.action, event.actor_name, ...attributes].join(' ');
  cli.write(`${cli.json ? formatJsonOutput('event', event) : line}\n`);
}
