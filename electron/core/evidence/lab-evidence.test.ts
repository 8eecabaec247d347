import { spawnSync } from 'node:child_process';
import { appendFileSync, createReadStream, existsSync, mkdtempSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { threeVoters } from '../../../test/fakes/shared/states.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { readStreamTail } from '../../lib/file-end.ts';
import { adviseUnknownCause } from '../recipes/causes.ts';
import type { LogFile } from '../recipes/log-file.ts';
import type { Recipe } from '../recipes/recipe.ts';
import { baselineTimePath } from './changes/baseline-file.ts';
import { LabEvidence } from './lab-evidence.ts';

const names = ['node-1', 'node-2', 'node-3'];
const log: LogFile = {
  name: 'server',
  path: '/server.log',
  format: { timestampPattern: /^(\S+Z) /, levelPattern: /^(\w+):/, levelsByName: { warn: 'warning', error: 'error' } },
};
const deployedSecondsAgo = 3600;

let folder = '';
let now = 0;
beforeEach(({ skip }) => {
  skip(process.platform !== 'linux', 'The programs of this machine stand for those of a node.');
  folder = mkdtempSync(join(tmpdir(), 'quorate-evidence-'));
  now = Date.now();
  for (const node of names) write(node, 'ERROR: cannot read 10.0.0.1:5, will create it', deployedSecondsAgo + 5);
  return () => rmSync(folder, { recursive: true });
});

/** Logs a line at each of these times. */
function write(node: string, text: string, ...secondsAgo: readonly number[]): void {
  const lines = secondsAgo.map((seconds) => `${new Date(now - seconds * 1000).toISOString()} ${text}\n`);
  appendFileSync(join(folder, node), lines.join(''));
}

interface Situation {
  readonly warnings?: readonly Warning[];
  readonly stoppedNode?: string;
  readonly state?: LabView['state'];
  readonly isSettled?: boolean;
  readonly joinedSecondsAgo?: Readonly<Record<string, number>>;
  readonly hasBaseline?: boolean;
  readonly changedSecondsAgo?: number;
  readonly onCopy?: () => void;
}

/** Returns the view that a new process shows of a lab whose nodes have their logs in `folder`. */
async function inspect(situation: Situation = {}): Promise<LabView> {
  const { warnings = [], stoppedNode, state = 'complete', hasBaseline = true, changedSecondsAgo = 9999 } = situation;
  const engine: Pick<NodeAccess, 'exec' | 'copyFrom' | 'copyTailFrom'> = {
    exec: (id, [program = '', ...words]) => {
      const path = join(folder, id);
      const localWords = words.map((word) => word.replace(log.path, path).replace(baselineTimePath, `${path}.time`));
      const { status, stdout, stderr } = spawnSync(program, localWords, { encoding: 'utf8' });
      return Promise.resolve({
        exitCode: status ?? 1,
        stdout: stdout.replace(`${path}.time`, baselineTimePath).replace(path, log.path),
        stderr,
        timedOut: false,
      });
    },
    copyFrom: (id) => {
      situation.onCopy?.();
      const deployedAt = now - (situation.joinedSecondsAgo?.[id] ?? deployedSecondsAgo) * 1000;
      return Promise.resolve(hasBaseline ? Buffer.from(String(deployedAt)) : null);
    },
    copyTailFrom: async (id, _path, maxBytes) =>
      existsSync(join(folder, id)) ? readStreamTail(createReadStream(join(folder, id)), maxBytes) : null,
  };
  const evidence = new LabEvidence({
    lab: 'a',
    engine: engine as NodeAccess,
    recipe: { logs: [log] } as unknown as Recipe,
    now: () => now,
    readLastChangeTime: () => Promise.resolve(now - changedSecondsAgo * 1000),
    onChange: () => undefined,
  });
  onTestFinished(() => evidence.close());
  const nodes = names.map((name) => ({
    id: name,
    name,
    node: name,
    addresses: [],
    ...(name === stoppedNode ? { state: 'stopped', since: now } : { state: 'running', since: 0 }),
  }));
  const view = {
    observed: true,
    state,
    nodes,
    networks: [],
    databases: [threeVoters()],
    warnings,
    at: now,
  } as unknown as LabView;
  return vi.waitFor(
    () => {
      const annotated = evidence.annotateView(view, nodes as unknown as FoundNode[], situation.isSettled ?? true);
      expect(evidence.isPending).toBe(false);
      return annotated;
    },
    { timeout: 20_000, interval: 5 },
  );
}

const unexplained: Warning = {
  code: 'replica/stopped',
  node: 'node-2',
  message: 'It is down.',
  ...adviseUnknownCause(),
};
const listTexts = ({ evidence = [] }: LabView) =>
  evidence.flatMap(({ newLogLines }) => newLogLines.map(({ text }) => text));

describe('a node in trouble', () => {
  it('has the kinds of line that no node logged during the deploy, the most telling first', async () => {
    write('node-2', 'ERROR: cannot read 172.16.9.9:6641, will create it', 9);
    write('node-2', 'WARN: connection to 10.0.0.3 failed', 8, 7, 6, 5, 4);
    write('node-2', 'ERROR: block 17: permission denied', 3);
    write('node-2', 'ERROR: block 2a0f: permission denied', 2);
    // The leader.
    write('node-1', 'WARN: node-2 does not respond', 2);
    const { evidence = [] } = await inspect({ warnings: [unexplained] });
    expect(evidence.map(({ node }) => node)).toEqual(['node-2', 'node-1']);
    expect(evidence[0]?.newLogLines).toMatchObject([
      { text: 'ERROR: block 2a0f: permission denied', count: 2, firstAt: now - 3000, lastAt: now - 2000 },
      { text: 'WARN: connection to 10.0.0.3 failed', count: 5, level: 'warning' },
    ]);
  });

  it('lacks routine lines that other nodes log too, and an incident that is over', async () => {
    write('node-2', 'ERROR: no space left on device', 900, 899);
    write('node-2', 'ready', 890);
    for (const node of ['node-2', 'node-3']) write(node, 'compacting 12 entries', 20);
    write('node-2', 'shutting down', 5);
    expect(listTexts(await inspect({ warnings: [unexplained] }))).toEqual(['shutting down', 'ready']);
  });

  it('ranks a failure lower once its program has started again, and has no empty line', async () => {
    write('node-2', 'ERROR: fatal mistake in the file', 42, 41, 40);
    write('node-2', 'ready', 35);
    write('node-2', 'the backup has failed', 2, 1);
    write('node-2', '', 1);
    expect(listTexts(await inspect({ warnings: [unexplained] }))).toEqual([
      'the backup has failed',
      'ERROR: fatal mistake in the file',
      'ready',
    ]);
  });

  it.each([
    'The command was: sshpass -p hunter2 rsync a b || curl -u me:hunter2 -T a',
    ">>> 'requirepas hunter2'",
    'parameter "ssl_passphrase_command" changed to "echo hunter2"',
  ])('masks the setting that a line repeats: %s', async (text) => {
    write('node-2', text, 1);
    expect(listTexts(await inspect({ warnings: [unexplained] }))).toEqual([expect.not.stringContaining('hunter2')]);
  });

  it('lacks what it logged while another node was replaced', async () => {
    write('node-2', 'WARN: the peer was removed', 30);
    write('node-2', 'shutting down', 2);
    const view = await inspect({ warnings: [unexplained], joinedSecondsAgo: { 'node-3': 20 } });
    expect(listTexts(view)).toEqual(['shutting down']);
  });

  it('has the last words of a stopped node, even without a timestamp, and no secret', async () => {
    appendFileSync(join(folder, 'node-2'), 'panic: bad URL postgres://app:hunter2@db\n\tmain.go:12\n');
    expect(listTexts(await inspect({ stoppedNode: 'node-2' }))).toEqual(['panic: bad URL postgres://app:$PASSWORD@db']);
  });

  it('compares with the deploy although a flood has followed it', async () => {
    write('node-2', 'ERROR: only node-2 logs this', deployedSecondsAgo + 1);
    write('node-2', `flood ${'x'.repeat(100)}`, ...Array.from({ length: 5000 }, () => 10));
    write('node-2', 'ERROR: only node-2 logs this', 1);
    expect(listTexts(await inspect({ warnings: [unexplained] }))).toEqual([`flood ${'x'.repeat(100)}`]);
  });

  it('says so if the end of the deploy is not known', async () => {
    write('node-2', 'ERROR: permission denied', 2);
    const { evidence } = await inspect({ warnings: [unexplained], hasBaseline: false });
    expect(evidence?.[0]?.newLogLines).toEqual([]);
    expect(evidence?.[0]?.gaps?.[0]).toContain('What is new in the logs of node-2 is not known');
  });

  it('has evidence although some observer has not responded yet', async () => {
    write('node-2', 'ERROR: permission denied', 2);
    expect(listTexts(await inspect({ warnings: [unexplained], isSettled: false }))).toEqual([
      'ERROR: permission denied',
    ]);
  });

  it('lacks statistics, even if no other node logs them', async () => {
    write('node-2', '13824 kB peak resident set size after 10.0 seconds', 3);
    write('node-2', 'idl-cells:2317 lflow-cache-entries:12 ofctrl_desired_flow_usage-KB:74', 3);
    write('node-2', 'received SIGHUP from 10.0.0.1:5432, pid=17', 2);
    expect(listTexts(await inspect({ warnings: [unexplained] }))).toEqual([
      'received SIGHUP from 10.0.0.1:5432, pid=17',
    ]);
  });

  it('has the error that started the trouble before those that follow from it', async () => {
    write('node-2', 'ERROR: cannot rename the key file', 20);
    write('node-2', 'ERROR: fatal: no such certificate', 15, 12, 9, 6, 3, 1);
    write('node-2', 'ERROR: a query has failed', 400);
    expect(listTexts(await inspect({ warnings: [unexplained] }))).toEqual([
      'ERROR: cannot rename the key file',
      'ERROR: fatal: no such certificate',
      'ERROR: a query has failed',
    ]);
  });

  it('has no evidence while Quorate changes the lab', async () => {
    write('node-2', 'ERROR: permission denied', 2);
    expect((await inspect({ warnings: [unexplained], state: 'forming' })).evidence).toBeUndefined();
  });

  it('supplies no quote of a failure that has ended, nor an old one for a failing connection', async () => {
    write('node-2', 'ERROR: no such socket', 15, 14, 13);
    write('node-2', 'connected', 10);
    write('node-3', 'ERROR: invalid rule', 40);
    const { warnings } = await inspect({ warnings: [unexplained, { ...unexplained, node: 'node-3', peers: [] }] });
    expect(warnings.map(({ quote }) => quote)).toEqual([undefined, undefined]);
  });

  it('supplies a quote only where the cause is unknown, and no better quote exists', async () => {
    write('node-2', 'ERROR: permission denied', 2);
    const quote = (text: string) => ({ node: 'node-2', text, log: { file: 'server', at: 1 } });
    const { warnings } = await inspect({
      warnings: [
        unexplained,
        { ...unexplained, quote: quote('ERROR: it is not running') },
        { ...unexplained, quote: quote('FATAL: checksum mismatch') },
        { ...unexplained, quote: { node: 'node-1', text: 'what a client got' } },
        { code: 'replica/stopped', node: 'node-2', message: 'It was stopped.', fix: 'Start it.' },
      ],
    });
    expect(warnings.map((warning) => warning.quote?.text)).toEqual([
      'ERROR: permission denied',
      'ERROR: permission denied',
      'FATAL: checksum mismatch',
      'what a client got',
      undefined,
    ]);
  });
});

describe('a healthy lab', () => {
  const steadily = [41, 36, 31, 26, 21, 16, 11, 6, 1];
  const listQuotes = async (situation?: Situation) =>
    (await inspect(situation)).warnings.map(({ quote }) => quote?.text);

  it('gets an informational warning about a failure that keeps repeating, at any level', async () => {
    write('node-1', 'the backup has failed', ...steadily);
    const view = await inspect();
    expect(view.warnings).toMatchObject([{ code: 'log/repeated-error', node: 'node-1', informational: true }]);
    expect(listTexts(view)).toEqual(['the backup has failed']);
  });

  it('has its new errors as evidence, and no other lines', async () => {
    write('node-3', 'ERROR: the token is for another name', 100);
    write('node-3', 'ERROR: cannot read 10.0.0.2:7, will create it', 5);
    write('node-3', 'WARN: receive error: Connection reset by peer', 5);
    write('node-3', 'reloading', 5);
    write('node-3', 'ERROR: an old mistake', 1000);
    const view = await inspect();
    expect([view.warnings, listTexts(view)]).toEqual([[], ['ERROR: the token is for another name']]);
  });

  it('has no errors that the end of a fault explains', async () => {
    write('node-1', 'ERROR: the disk is away', 40);
    write('node-1', 'ERROR: connection refused', 10);
    write('node-1', 'ERROR: syntax error', 10);
    expect(listTexts(await inspect({ changedSecondsAgo: 30 }))).toEqual(['ERROR: syntax error']);
  });

  it('names the check that could not run', async () => {
    const { unchecked } = await inspect();
    expect(unchecked?.[0]).toEqual({ subject: 'files', reason: expect.stringContaining('were not recorded') });
  });

  it('gets it in the pause after a burst of retries', async () => {
    write('node-1', 'the backup has failed', 26, 25, 24, 23, 22, 21);
    expect(await listQuotes()).toEqual(['the backup has failed']);
  });

  it('gets it after three even retries, although another node has reconnected since', async () => {
    write('node-1', 'the backup has failed', 23, 22, 21);
    write('node-2', 'ERROR: connection refused', 22);
    write('node-2', 'started streaming', 19);
    expect(await listQuotes()).toEqual(['the backup has failed']);
  });

  it('gets it for a flood of an error that the deploy logged once', async () => {
    write(
      'node-1',
      'ERROR: cannot read 10.0.0.1:5, will create it',
      ...Array.from({ length: 5000 }, (_, index) => 5 - index / 1000),
    );
    expect(await listQuotes()).toEqual(['ERROR: cannot read 10.0.0.1:5, will create it']);
  });

  it('gets it if a worker is restarted between the errors', async () => {
    for (const seconds of steadily) {
      write('node-1', 'ERROR: duplicate key', seconds);
      write('node-1', 'the worker has started', seconds - 0.5);
    }
    expect(await listQuotes()).toEqual(['ERROR: duplicate key']);
  });

  it.each<[string, string, readonly number[]]>([
    ['an error of the deploy', 'ERROR: cannot read 10.0.0.2:7, will create it', steadily],
    ['a few errors', 'ERROR: syntax error', [30, 20, 10, 1]],
    ['many errors at once', 'ERROR: syntax error', [2, 1.7, 1.4, 1.1, 0.8, 0.5]],
    ['an error that has missed its turn', 'ERROR: no such table', steadily.map((seconds) => seconds + 10)],
    ['a burst that the probes contradict', 'ERROR: connection refused', [26, 25, 24, 23, 22, 21]],
    ['health checks that hang up', 'WARN: receive error: Connection reset by peer', steadily],
    ['a line that is no failure', 'sync done, 0 failed, error=<nil>', steadily],
  ])('gets none about %s', async (_what, text, secondsAgo) => {
    write('node-1', text, ...secondsAgo);
    expect(await inspect()).toMatchObject({ warnings: [] });
  });

  it('gets none once the other end has recovered', async () => {
    write('node-1', 'ERROR: connection refused', ...steadily);
    write('node-2', 'listening on port 5', 0.5);
    expect(await listQuotes()).toEqual([]);
  });

  it('gets none about the errors during a change, nor without a baseline', async () => {
    write('node-1', 'the backup has failed', ...steadily);
    expect(await listQuotes({ changedSecondsAgo: 1 })).toEqual([]);
    expect(await listQuotes({ hasBaseline: false })).toEqual([]);
  });
});

it('does not read the baseline of a healthy lab whose only errors are from its deploy', async () => {
  write('node-2', 'ERROR: no leader yet', 70);
  write('node-2', 'all is well', 5);
  const timePath = join(folder, 'node-2.time');
  appendFileSync(timePath, '');
  utimesSync(timePath, new Date(now - 60_000), new Date(now - 60_000));
  const onCopy = vi.fn();
  expect(listTexts(await inspect({ joinedSecondsAgo: { 'node-2': 60 }, onCopy }))).toEqual([]);
  expect(onCopy).not.toHaveBeenCalled();
});
