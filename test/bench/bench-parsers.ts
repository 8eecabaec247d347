import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { StreamDemultiplexer } from '../../electron/engines/commands/demux.ts';
import { parseShowStat } from '../../electron/products/ovn/pacemaker/haproxy/show-stat.ts';
import { parseRaftClusterStatus } from '../../electron/products/ovn/observe/raft/cluster-status.ts';
import { parseCrmMon } from '../../electron/products/ovn/pacemaker/observe/crm-mon.ts';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { recipes } from '../../electron/products/index.ts';
import { bootstrapTemplate } from '../../electron/products/lxd/preseed.ts';
import { lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { checkFile } from '../../electron/backend/check-file.ts';
import { JsonStream } from '../../shared/ovsdb/json-stream.ts';
import { compare, roundsOr, type Result } from './measure.ts';

const read = (path: string) => readFileSync(join(packageRoot, path), 'utf8');
const recorded = (name: string) => read(`test/fixtures/${name}`);

/** A parser, and a text that can be made longer by repeating a part of it. */
interface ParserCase {
  readonly name: string;
  /** Builds the input. @param times how often the repeatable part occurs; 1 gives the usual size */
  readonly text: (times: number) => string;
  readonly read: (text: string) => unknown;
}

const file = (name: string) => (text: string) => checkFile({ text, note: null }, name, recipes);
const first = read('resources/walkthroughs/10-first-lab.md');
const steps = first.slice(first.indexOf('\n## '));
const preseed = bootstrapTemplate(lxdDialect, 'token', false);
const profile = /- name: default\n {2}devices:[^]*?(?=cluster:)/.exec(preseed)?.[0] ?? '';
/** Repeats the lines that match. */
const repeat = (text: string, part: RegExp, times: number) => text.replace(part, (found) => found.repeat(times));

const parserCases: readonly ParserCase[] = [
  {
    name: 'lab file',
    text: (times) => `recipe: lxd\nthen:\n${'  - do: max-voters\n    with: { value: 5 }\n'.repeat(5 * times)}`,
    read: file('a.yaml'),
  },
  { name: 'preseed', text: (times) => preseed.replace(profile, profile.repeat(3 * times)), read: file('a.yaml') },
  { name: 'walkthrough', text: (times) => first + steps.repeat(times - 1), read: file('a.md') },
  {
    name: 'cluster/status',
    text: (times) => repeat(recorded('ovn/cluster-status-nb-leader.txt'), /^ {4}[^]*/m, times),
    read: parseRaftClusterStatus,
  },
  {
    name: 'crm_mon',
    text: (times) => repeat(recorded('ha/crm-mon.xml'), /<resources>[^]*<\/resources>/, times),
    read: parseCrmMon,
  },
  { name: 'show stat', text: (times) => repeat(recorded('ha/show-stat.csv'), /^nb,[^]*/m, times), read: parseShowStat },
  {
    name: 'OVSDB stream',
    text: (times) =>
      `{"rows":[${Array<string>(500 * times)
        .fill('{"name":"ls0"}')
        .join(',')}]}`,
    read: (text) =>
      [...(text.match(/[^]{1,100}/g) ?? [])].reduce((stream, piece) => (stream.push(piece), stream), new JsonStream()),
  },
  {
    name: 'engine stream',
    text: (times) => `\x01\0\0\0\0\0\0\x50${'x'.repeat(0x50)}`.repeat(500 * times),
    read: (text) => {
      const bytes = Buffer.from(text, 'latin1');
      const demux = new StreamDemultiplexer(() => undefined);
      for (let at = 0; at < bytes.length; at += 100) demux.feed(bytes.subarray(at, at + 100));
    },
  },
];

/** The number of parser calls per sample, so that a sample is long enough to measure. */
const repeats = 20;

/**
 * Measures each parser on one input of ten times the usual size, compared with ten inputs of the usual size. The ratio
 * is about 1 if the parser scales linearly.
 */
export async function benchParsers(): Promise<Result[]> {
  const results: Result[] = [];
  for (const { name, text, read } of parserCases) {
    const time = (content: string, times: number) => {
      const start = performance.now();
      for (let count = 0; count < times; count += 1) read(content);
      return Promise.resolve(performance.now() - start);
    };
    const [usual, long] = [text(1), text(10)];
    results.push(
      await compare({
        name: `${name} of ${(long.length / 1024).toFixed(0)} KiB`,
        unit: 'ms',
        rounds: roundsOr(8),
        bar: 1.5,
        subject: () => time(long, repeats),
        reference: () => time(usual, 10 * repeats),
      }),
    );
  }
  return results;
}
