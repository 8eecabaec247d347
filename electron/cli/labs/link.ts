import { linkWords } from '../../../shared/text/link-words.ts';
import { needEngine, print, type Cli } from '../cli.ts';

export interface LinkOptions {
  /** Milliseconds. */
  readonly delay?: string;
  /** Percentage. */
  readonly loss?: string;
  readonly cut?: true;
  readonly oneWay?: true;
  readonly network?: string;
}

/** Makes the link between two nodes worse, or without options repairs it. */
export async function link(
  cli: Cli,
  { lab, from, to }: { readonly lab: string; readonly from: string; readonly to: string },
  options: LinkOptions,
): Promise<void> {
  await needEngine(cli);
  const quality = { delayMs: Number(options.delay ?? 0), loss: options.cut === true ? 100 : Number(options.loss ?? 0) };
  const network = options.network === undefined ? {} : { network: options.network };
  const back = options.oneWay === true ? [] : [{ from: to, to: from }];
  const links = [{ from, to }, ...back].map((ends) => ({ ...ends, ...quality }));
  for (const one of links) await cli.client.call('link.set', { lab, ...one, ...network });
  print(cli, { lab, links }, () => links.map((one) => `${lab} ${linkWords(one)}`));
}
