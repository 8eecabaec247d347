import { planPartition } from '../../../shared/links/partition.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import { linkForecast } from '../../../shared/verdict/link-forecast.ts';
import { needEngine, print, type Cli } from '../cli.ts';

/** Prints what a change of links would do, without making it. It fails for the same input as the change. */
export async function printForecast(
  cli: Cli,
  input: CallInput<'links.set'> | CallInput<'links.partition'>,
): Promise<void> {
  const { lab } = input;
  await needEngine(cli);
  const { title } = await cli.client.call('links.preview', input, cli.signal);
  const view = await cli.client.call('lab.inspect', { lab }, cli.signal);
  const forecast =
    'links' in input
      ? linkForecast(view, input.links)
      : linkForecast(
          view,
          planPartition(view, input.partition).links.map((link) => ({ ...link, network: input.network })),
          'partition',
        );
  print(cli, 'forecast', { lab, title, forecast }, () => [
    `${lab}: ${title}`,
    ...forecast.map((sentence) => `  ${sentence}.`),
    'This is a forecast. Nothing was changed.',
  ]);
}
