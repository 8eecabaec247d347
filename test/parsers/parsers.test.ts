import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { PacketDecoder } from '../../electron/features/captures/decode/decoder.ts';
import { TcpStream } from '../../electron/features/captures/decode/tcp-stream.ts';
import { StreamDemultiplexer } from '../../electron/engines/commands/demux.ts';
import { encodeFrame, FrameReader } from '../../electron/engines/commands/frames.ts';
import { stepShapesByKey } from '../../electron/features/trials/experiment/file/step-kinds.ts';
import { readExperiment } from '../../electron/features/trials/experiment/file/read-experiment.ts';
import { decodeText } from '../../electron/lib/files/decode-text.ts';
import { buildPcapHeader, PcapReader, buildPcapRecords } from '../../electron/lib/pcap.ts';
import { JsonRpcReader } from '../../electron/products/ovn/traffic/json-rpc.ts';
import { ovnRaftPorts } from '../../electron/products/ovn/traffic/ports.ts';
import { parseShowStat } from '../../electron/products/ovn/pacemaker/haproxy/show-stat.ts';
import { parseRaftClusterStatus } from '../../electron/products/ovn/observe/raft/cluster-status.ts';
import { parseCrmMon } from '../../electron/products/ovn/pacemaker/observe/crm-mon.ts';
import { recipes } from '../../electron/products/index.ts';
import { checkPreseed } from '../../electron/products/lxd/check-preseed.ts';
import { lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { checkFile } from '../../electron/backend/check-file.ts';
import { parseStatusLine } from '../../electron/core/recipe-folders/observe/status-line.ts';
import { readLabFile } from '../../electron/core/requests/lab-file.ts';
import { readWalkthrough } from '../../electron/features/walkthroughs/parsing/read-walkthrough.ts';
import { formatAmount, parseAmount } from '../../shared/amounts/parse-amount.ts';
import { JsonStream } from '../../shared/ovsdb/json-stream.ts';
import { parseArguments } from '../../shared/shell/parse-line.ts';
import { controlCharacter } from '../../shared/text/printable.ts';
import { formatShellLine } from '../../shared/text/shell-line.ts';
import { anyText } from './any-text.ts';
import { cut } from './cut.ts';
import { findTestNodeByAddress, buildCapturedPacket, tcpFrame, udpFrame } from '../fakes/captures/frames.ts';
import { clusterStatus, crmMon, showStat } from './printed-outputs.ts';

/**
 * Tests parsers with generated input. The seed makes every run the same; fast-check prints the smallest input that
 * fails.
 */
const runs = { seed: 20261221, numRuns: 100 };

/** Text in a value. Without spaces and curly quotes around it, which are removed because they come from web pages. */
const value = fc
  .string({ unit: 'grapheme', minLength: 1, maxLength: 30 })
  .filter((text) => text.trim() === text && !/^[“”„‘’‚]/.test(text) && !/[\r\u0085\ufeff]/.test(text));
const setting = fc.oneof(value, fc.boolean(), fc.integer());
const settings = fc.dictionary(value, setting, { maxKeys: 5, noNullPrototype: true });
const actions = fc.array(fc.record({ do: value, on: value, with: settings }, { requiredKeys: ['do'] }), {
  minLength: 1,
  maxLength: 3,
});
const request = fc.record(
  { recipe: value, name: value, nodes: fc.integer(), settings, then: actions },
  { requiredKeys: ['recipe'], noNullPrototype: true },
);

const places = fc.array(fc.nat(), { maxLength: 8 });

describe('files of users', () => {
  it('have the same text in every encoding and with every line end', () => {
    const encodings = [
      (text: string) => Buffer.from(text),
      (text: string) => Buffer.from(`\ufeff${text}`),
      (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le'),
      (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
    ];
    const lines = fc.array(value, { maxLength: 5 });
    const check = (all: readonly string[], encode: (text: string) => Buffer, end: string) => {
      expect(decodeText(encode(all.join(end))).text).toBe(all.join('\n'));
    };
    fc.assert(fc.property(lines, fc.constantFrom(...encodings), fc.constantFrom('\n', '\r\n', '\r'), check), runs);
  });

  it('keep every value of a lab file', () => {
    const check = (input: object) => {
      const { input: read, errors } = readLabFile(stringify(input));
      expect({ read, mistakes: errors }).toEqual({ read: input, mistakes: [] });
    };
    fc.assert(fc.property(request, check), runs);
  });

  it('never break the reader, and each mistake has a place in the file', () => {
    const check = (text: string, name: string) => {
      const lines = text.split('\n');
      for (const { line, column } of checkFile({ text, note: null }, name, recipes).problems) {
        expect(line).toBeLessThanOrEqual(lines.length);
        expect(column - 1).toBeLessThanOrEqual(lines[line - 1]?.length ?? -1);
      }
    };
    fc.assert(fc.property(anyText, fc.constantFrom('a.yaml', 'a.md', 'a.experiment.yaml'), check), runs);
  });

  it('never break the reader of experiments, whatever their steps are', () => {
    const key = fc.constantFrom(
      ...[...stepShapesByKey.values()].flatMap(({ section }) => Object.keys(section?.keys ?? {})),
      'heal',
      'constructor',
    );
    const word = fc.oneof(setting, fc.constantFrom('leader', 'all', 'ring', '5s', 'node-1,node-2', null));
    const step = fc.oneof(key, fc.dictionary(key, fc.oneof(word, fc.array(word), settings), { maxKeys: 3 }));
    const check = (steps: readonly unknown[]) => {
      const { experiment, errors } = readExperiment(stringify({ experiment: 'a', steps }));
      const read = 'steps' in experiment.schedule ? experiment.schedule.steps : [];
      expect(errors.length > 0 || read.length === steps.length).toBe(true);
    };
    fc.assert(fc.property(fc.array(step, { maxLength: 4 }), check), runs);
  });

  it('keep every value of a preseed: descriptions are free text', () => {
    const check = (description: string, config: Readonly<Record<string, unknown>>) => {
      const preseed = {
        config: { 'core.https_address': '$ADDRESS:8443' },
        profiles: [{ name: 'a', description, config }],
        cluster: { server_name: '$NODE', enabled: true },
      };
      const text = stringify(preseed);
      const setting = { dialect: lxdDialect, hasSeparateNetworks: false, canRunInstances: false };
      expect(checkPreseed('bootstrapPreseed', text, setting)).toEqual([]);
      expect(checkFile({ text, note: null }, 'a.yaml', recipes).lab?.settings).toEqual({ bootstrapPreseed: text });
    };
    const plain = value.filter((text) => !/incus|\$API_ADDRESS/i.test(text));
    fc.assert(fc.property(plain, fc.dictionary(plain, plain, { maxKeys: 4, noNullPrototype: true }), check), runs);
  });

  it('keep the commands and texts of a walkthrough', () => {
    const line = fc
      .string({ unit: 'grapheme-ascii', minLength: 1, maxLength: 40 })
      .filter((text) => !/[`<]/.test(text))
      .map((text) => `echo ${text}`);
    const word = fc.stringMatching(/^[a-z]{1,9}$/);
    const check = (commands: readonly string[], sentence: readonly string[]) => {
      const text = [
        '---',
        'title: T',
        'minutes: 1',
        'recipe: ovn-raft',
        '---',
        '',
        '## S',
        '',
        sentence.join(' '),
        '',
        '```bash node-1',
        ...commands,
        '```',
        '',
      ];
      const { walkthrough } = readWalkthrough(text.join('\r\n'), recipes);
      expect(walkthrough?.steps[0]?.blocks).toMatchObject([
        { type: 'paragraph', content: [{ type: 'text', text: sentence.join(' ') }] },
        { type: 'command', text: commands.join('\n') },
      ]);
    };
    fc.assert(
      fc.property(fc.array(line, { minLength: 1, maxLength: 4 }), fc.array(word, { minLength: 1 }), check),
      runs,
    );
  });
});

describe('amounts', () => {
  const any = (unit: string) => ({ unit, min: 0, max: Infinity });
  const many = { ...runs, numRuns: 1000 };

  it('add up the parts of a duration, however they are spelled', () => {
    const units = [
      [3_600_000, 'h', 'hours'],
      [60_000, 'm', 'min', 'M'],
      [1000, 's', 'sec', 'S'],
      [1, 'ms'],
    ] as const;
    const partOf = ([factor, ...names]: (typeof units)[number]) =>
      fc.tuple(fc.nat(999), fc.constantFrom(...names)).map(([count, name]) => ({ count, name, factor }));
    const parts = fc.subarray([...units], { minLength: 1 }).chain((some) => fc.tuple(...some.map(partOf)));
    fc.assert(
      fc.property(parts, fc.constantFrom('', ' '), (all, gap) => {
        const text = all.map(({ count, name }) => `${count}${gap}${name}`).join(gap);
        const value = all.reduce((sum, { count, factor }) => sum + count * factor, 0);
        expect(parseAmount(text, any('ms'))).toEqual({ value });
      }),
      many,
    );
  });

  it('are exact or refused, and never rounded', () => {
    const pairs = fc.constantFrom(['s', 'ms'], ['mbit', 'kbit'], ['GB', 'MB']);
    const check = (tenths: number, [large = '', small = '']: readonly string[]) => {
      const read = parseAmount(`${(tenths / 10_000).toFixed(4)}${large}`, any(small));
      expect(read).toEqual(tenths % 10 === 0 ? { value: tenths / 10 } : { reason: expect.stringContaining('whole') });
    };
    fc.assert(fc.property(fc.nat(), pairs, check), many);
  });

  const unit = fc.constantFrom('ms', 's', 'min', 'B', 'MB', 'MiB', 'kbit', '%');

  it('keep the meaning of a number alone, and of each limit that a message names', () => {
    const round = fc.tuple(fc.nat(100), fc.constantFrom(1, 60, 1000, 1024, 3600, 1e6)).map(([a, b]) => a * b);
    const check = (value: number, one: string) => {
      for (const text of [String(value), formatAmount(value, one)])
        expect(parseAmount(text, any(one))).toEqual({ value });
    };
    fc.assert(fc.property(round, unit, check), many);
  });

  it('are within the limits, or get advice without another number', () => {
    const piece = fc.constantFrom('1', '5', '00', '.', ',', '-', ' ', 'e', 's', 'm', 'us', 'G', 'bit', '%', '\u001b');
    const text = fc.array(piece, { maxLength: 5 }).map((pieces) => pieces.join(''));
    const digitsOf = (words: string) => words.replaceAll(/\D/g, '');
    const check = (given: string, one: string, more: object) => {
      const read = parseAmount(given, { unit: one, min: 2, max: 600, ...more });
      if ('value' in read) return read.value >= 2 && read.value <= 600;
      const advised = read.fix?.match(/\d[\d.e-]*/g) ?? [];
      return !controlCharacter.test(read.reason) && advised.every((number) => digitsOf(number) === digitsOf(given));
    };
    fc.assert(fc.property(text, unit, fc.constantFrom({}, { needsUnit: true }, { fractions: true }), check), many);
  });
});

describe('streams that are cut anywhere give the same result', () => {
  it('of OVSDB', () => {
    const check = (messages: readonly object[], at: readonly number[]) => {
      const stream = new JsonStream();
      const text = messages.map((one) => JSON.stringify(one)).join('');
      expect(cut(text, at).flatMap((piece) => stream.push(piece))).toEqual(JSON.parse(JSON.stringify(messages)));
    };
    fc.assert(fc.property(fc.array(fc.dictionary(fc.string(), fc.jsonValue()), { maxLength: 5 }), places, check), runs);
  });

  const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => Buffer.from(array));

  it('of the engine', () => {
    const check = (frames: readonly (readonly ['stdout' | 'stderr', Buffer])[], at: readonly number[]) => {
      const got = { stdout: '', stderr: '' };
      const demux = new StreamDemultiplexer((stream, piece) => (got[stream] += piece.toString('hex')));
      const whole = frames.map(([stream, content]) => {
        const header = Buffer.from([stream === 'stdout' ? 1 : 2, 0, 0, 0, 0, 0, 0, content.length]);
        return Buffer.concat([header, content]);
      });
      for (const piece of cut(Buffer.concat(whole), at)) demux.feed(piece);
      const sent = (of: string) =>
        frames.map(([stream, content]) => (stream === of ? content.toString('hex') : '')).join('');
      expect(got).toEqual({ stdout: sent('stdout'), stderr: sent('stderr') });
    };
    const frame = fc.tuple(fc.constantFrom('stdout' as const, 'stderr' as const), bytes);
    fc.assert(fc.property(fc.array(frame, { maxLength: 6 }), places, check), runs);
  });

  it('of the agents in the nodes', () => {
    const check = (frames: readonly (readonly [string, number, Buffer])[], at: readonly number[]) => {
      const got: unknown[] = [];
      const reader = new FrameReader((type, id, content) => got.push([type, id, content.toString('hex')]));
      for (const piece of cut(Buffer.concat(frames.map((one) => encodeFrame(...one))), at))
        expect(reader.feed(piece)).toBeNull();
      expect(got).toEqual(frames.map(([type, id, content]) => [type, id, content.toString('hex')]));
    };
    const frame = fc.tuple(fc.constantFrom('I', 'O', 'X'), fc.nat(), bytes);
    fc.assert(fc.property(fc.array(frame, { maxLength: 6 }), places, check), runs);
  });
});

describe('the outputs of programs', () => {
  it.each([
    ['cluster/status', clusterStatus, parseRaftClusterStatus],
    ['crm_mon', crmMon, parseCrmMon],
    ['show stat', showStat, parseShowStat],
  ] as const)('%s: what is printed is read again', (_name, printed, read) => {
    fc.assert(
      fc.property(printed, ({ text, facts }) => {
        expect(read(text)).toMatchObject(facts);
      }),
      runs,
    );
  });

  it.each([
    ['cluster/status', parseRaftClusterStatus],
    ['crm_mon', parseCrmMon],
    ['show stat', parseShowStat],
  ])('%s: other text only causes the error for it', (_name, read) => {
    const check = (text: string) => {
      try {
        read(text);
      } catch (error) {
        expect(error).toMatchObject({ code: 'source/unreadable' });
      }
    };
    fc.assert(fc.property(anyText, check), runs);
  });
});

describe('captures', () => {
  const bytes = (maxLength: number) => fc.uint8Array({ maxLength, size: 'max' }).map((array) => Buffer.from(array));

  it('pcap that is cut anywhere gives the frames that were written', () => {
    const frame = fc.record({
      epochMicros: fc.integer({ min: 0, max: 2 ** 51 }),
      wireLength: fc.nat(),
      bytes: bytes(40),
    });
    const check = (frames: Parameters<typeof buildPcapRecords>[0], at: readonly number[]) => {
      const reader = new PcapReader();
      const file = Buffer.concat([buildPcapHeader(), buildPcapRecords(frames)]);
      expect(cut(file, at).flatMap((piece) => reader.push(piece))).toEqual(frames);
    };
    fc.assert(fc.property(fc.array(frame), places, check), runs);
  });

  it('other bytes only cause the error for them', () => {
    const check = (hasHeader: boolean, rest: Buffer) => {
      try {
        new PcapReader().push(Buffer.concat([hasHeader ? buildPcapHeader() : Buffer.alloc(0), rest]));
      } catch (error) {
        expect(error).toMatchObject({ code: 'source/unreadable' });
      }
    };
    fc.assert(fc.property(fc.boolean(), bytes(80), check), runs);
  });

  it('TCP gives its bytes once and in order, however its segments are repeated, overlap, or wrap around', () => {
    const firstSeq = fc.oneof(fc.nat(2 ** 32 - 1), fc.integer({ min: 2 ** 32 - 100, max: 2 ** 32 - 1 }));
    const check = (
      whole: Buffer,
      first: number,
      sendings: readonly (readonly number[])[],
      order: readonly number[],
    ) => {
      const segments = sendings
        .flatMap((at) => cut(whole, at))
        .map((payload, index) => ({ payload, turn: order[index % order.length] ?? 0 }))
        .toSorted((a, b) => a.turn - b.turn);
      const stream = new TcpStream<null>(first);
      const seqOf = (payload: Buffer) => (first + payload.byteOffset - whole.byteOffset) >>> 0;
      const pieces = segments.flatMap(({ payload }) => stream.push(seqOf(payload), payload, null));
      expect(Buffer.concat(pieces.map((piece) => piece.bytes))).toEqual(whole);
    };
    const sendings = fc.array(places, { minLength: 1, maxLength: 3 });
    fc.assert(fc.property(bytes(200), firstSeq, sendings, fc.array(fc.nat(), { minLength: 9 }), check), runs);
  });

  it('a stream of OVSDB that begins anywhere gives all whole messages after that, and no others', () => {
    const decoy = fc.constantFrom({ id: 1 }, { result: 'OK', error: null }, '{"id":', '}"{');
    const params = fc.array(fc.oneof(decoy, fc.jsonValue()), { maxLength: 3 });
    const keys = fc.shuffledSubarray(['id', 'method', 'params'] as const, { minLength: 3 });
    const check = (
      sent: readonly (readonly [unknown[], readonly string[]])[],
      begin: number,
      at: readonly number[],
    ) => {
      const texts = sent.map(([values, order], index) => {
        const fields: Readonly<Record<string, unknown>> = { id: null, method: String(index), params: values };
        return Buffer.from(JSON.stringify(Object.fromEntries(order.map((key) => [key, fields[key]]))));
      });
      const skipped = begin % (texts[0]?.length ?? 1);
      const reader = new JsonRpcReader(({ method }) => ({ name: method, text: '', kind: 'other' }));
      const read = cut(Buffer.concat(texts).subarray(skipped), at).flatMap((piece) => reader.push(piece));
      expect(read.map(({ name }) => Number(name))).toEqual([...sent.keys()].slice(skipped === 0 ? 0 : 1));
    };
    fc.assert(fc.property(fc.array(fc.tuple(params, keys), { maxLength: 5 }), fc.nat(), places, check), runs);
  });

  it('every frame gets a row without control characters, even if it is damaged', () => {
    const method = fc.constantFrom(
      'append_request',
      'append_reply',
      'vote_request',
      'vote_reply',
      'transact',
      '\u001b',
    );
    const fields = fc.dictionary(fc.constantFrom('term', 'log', 'vote', 'result', 'comment', 'op'), fc.jsonValue());
    const message = fc.record({ id: fc.jsonValue(), method, params: fc.array(fc.oneof(fields, fc.jsonValue())) });
    const geneve = (rest: Buffer) =>
      udpFrame([1, 9], [2, 6081], Buffer.concat([Buffer.from([2, 0, 0x65, 0x58]), rest]));
    const ofType = (type: number, rest: Buffer) =>
      Buffer.concat([Buffer.alloc(12), Buffer.from([type >> 8, type]), rest]);
    const frame = fc.oneof(
      fc
        .tuple(fc.constantFrom(6641, 6643), message)
        .map(([port, one]) => tcpFrame([1, 9], [2, port], { seq: 0, payload: JSON.stringify(one) })),
      bytes(80).map(geneve),
      fc.tuple(fc.constantFrom(0x0800, 0x0806, 0x86dd, 0x8100), bytes(80)).map((parts) => ofType(...parts)),
    );
    const check = (whole: Buffer, length: number | null) => {
      const decoder = new PacketDecoder({ findNodeByAddress: findTestNodeByAddress, ports: ovnRaftPorts });
      const { row } = decoder.decode(buildCapturedPacket(whole.subarray(0, length ?? whole.length)));
      expect(`${row.service} ${row.text}`).toMatch(/^\w[ -~→]*$/);
    };
    fc.assert(fc.property(frame, fc.option(fc.nat(70), { freq: 2 }), check), { ...runs, numRuns: 1000 });
  });
});

describe('the status line of a recipe folder', () => {
  it('gives a status or a problem, and neither has a control character', () => {
    const value = fc.oneof(fc.jsonValue(), fc.string({ unit: 'binary-ascii' }));
    const field = fc.constantFrom('word', 'id', 'term', 'members', 'outage', 'facts', '\u001b');
    const line = fc.tuple(field, value).map(([key, one]) => JSON.stringify({ role: 'leader', [key]: one }));
    const textsOf = (one: unknown): readonly unknown[] =>
      typeof one === 'object' && one !== null ? Object.entries(one).flat().flatMap(textsOf) : [one];
    const check = (output: string) => !controlCharacter.test(textsOf(parseStatusLine(output)).join(' '));
    fc.assert(fc.property(fc.oneof(line, fc.string({ unit: 'binary-ascii' })), check), runs);
  });
});

describe('a printed command line', () => {
  it('gives back the arguments that it was formatted from', () => {
    const argument = fc.oneof(fc.string(), fc.string({ unit: 'binary' }));
    const check = (argv: string[]) => void expect(parseArguments(formatShellLine(argv))).toEqual(argv);
    fc.assert(fc.property(fc.array(argument), check), runs);
  });
});
