import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createDockerCommandLines } from '../../engines/docker/command-lines.ts';
import type { NodeCommand } from './step.ts';
import { formatPlanAsScript } from './to-script.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'script-'));
  // A stand-in for `docker exec [-i] NAME WORD…` that runs the command on this machine.
  const docker = '#!/bin/sh\nshift; [ "$1" = -i ] && shift || exec </dev/null; shift\nexec "$@"\n';
  writeFileSync(join(folder, 'docker'), docker);
  chmodSync(join(folder, 'docker'), 0o755);
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs the script for these commands in a real shell, and returns its exit code. */
function run(...chain: readonly Omit<NodeCommand, 'node'>[]): number {
  const chains = [chain.map((command) => ({ node: 'node-1', ...command }))];
  const step = { kind: 'commands', id: 'x', title: 'X', timeout: 1, chains } as const;
  const script = formatPlanAsScript([step], {
    lab: 'a',
    engineCommands: createDockerCommandLines('docker'),
    title: 'T',
  });
  try {
    execFileSync('sh', ['-c', script], { env: { ...process.env, PATH: `${folder}:${process.env['PATH']}` } });
    return 0;
  } catch (error) {
    return (error as { status: number }).status;
  }
}

const out = () => join(folder, 'out');
const write = (...words: NodeCommand['words']) => ({ words: ['tee', out()], stdin: words });

it('passes captured values unchanged in here-documents', () => {
  const print = ['printf', 'Member join token:\\neyJ$(id)`id`\\\\ ==\\n'];
  const code = run(
    { words: print, capture: { name: 'token:n', secret: true, lastLineOnly: true } },
    { words: ['cat'], stdin: ['a $b\n'], capture: { name: 'read', secret: false } },
    write('cost: $5 `id`\ntoken: ', { captured: 'token:n' }, ' ', { captured: 'read' }),
  );
  expect(code).toBe(0);
  expect(readFileSync(out(), 'utf8')).toBe('cost: $5 `id`\ntoken: eyJ$(id)`id`\\ == a $b\n');
});

it('continues after an expected failure, and ends if the command succeeds', () => {
  expect(run({ words: ['false'], expectsFailure: true }, write('after'))).toBe(0);
  expect(readFileSync(out(), 'utf8')).toBe('after\n');
  expect(run({ words: ['true'], expectsFailure: true }, { words: ['rm', out()] })).toBe(1);
  expect(readFileSync(out(), 'utf8')).toBe('after\n');
  expect(run({ words: ['grep', 'x'], stdin: ['y'], expectsFailure: true })).toBe(0);
});

it('ends if a captured command fails, even if only its last line is used', () => {
  const code = run(
    { words: ['sh', '-c', 'echo words; exit 3'], capture: { name: 't', secret: true, lastLineOnly: true } },
    write('never'),
  );
  expect(code).toBe(3);
});

it('creates volumes before their nodes, and says how to remove them', () => {
  const node = {
    name: 'a-node-1',
    lab: 'a',
    node: 'node-1',
    image: 'i',
    networks: [],
    needs: [],
    labels: {},
    environment: {},
    memoryMiB: 64,
    pids: 50,
    volumes: [{ name: 'a-node-1-data', path: '/data' }],
  };
  const step = { kind: 'nodes' as const, id: 'nodes', title: 'Start', timeout: 1, nodes: [node] };
  const script = formatPlanAsScript([step], {
    lab: 'a',
    engineCommands: createDockerCommandLines('docker'),
    title: 'x',
  });
  expect(script).toMatch(
    /\ndocker volume create --label io\.quorate\.lab=a --label io\.quorate\.node=node-1 a-node-1-data\ndocker create [^\n]*--mount type=volume,source=a-node-1-data,target=\/data /,
  );
  expect(script).toContain('docker volume rm $(docker volume ls --quiet --filter label=io.quorate.lab=a)');
  const plain = formatPlanAsScript([{ ...step, nodes: [{ ...node, volumes: [] }] }], {
    lab: 'a',
    engineCommands: createDockerCommandLines('docker'),
    title: 'x',
  });
  expect(plain).not.toMatch(/docker volume/);
  const next = formatPlanAsScript([{ ...step, nodes: [{ ...node, takesOver: true }] }], {
    lab: 'a',
    engineCommands: createDockerCommandLines('docker'),
    title: 'x',
  });
  expect(next).not.toMatch(/docker volume create/);
});

it('prints the remarks of a step as comments, which the shell does not run', () => {
  const note = `In the document: pcs resource master\n$(touch ${out()})`;
  const step = { kind: 'commands', id: 'x', title: 'X', timeout: 1, note, chains: [] } as const;
  const script = formatPlanAsScript([step], {
    lab: 'a',
    engineCommands: createDockerCommandLines('docker'),
    title: 'T',
  });
  expect(script).toContain(`# X\n# In the document: pcs resource master\n# $(touch ${out()})\n`);
  execFileSync('sh', ['-c', script]);
  expect(existsSync(out())).toBe(false);
});
