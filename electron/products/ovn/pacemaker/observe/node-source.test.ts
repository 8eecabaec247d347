import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { usualTiming } from '../../../../../test/fakes/engines/fake-sockets.ts';
import type { NodeSocket, NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { PacemakerNodeSource } from './node-source.ts';
import { readPacemakerFixture } from '../../../../../test/fakes/products/pacemaker-opinions.ts';

/** `cluster-state` of a node, with fake timers. Each answer arrives `answerIn` ms after its question. */
class FakeNode {
  questions: string[] = [];
  answerIn = 0;
  knowsWatch = true;
  /** Additional milliseconds for the reasons. `Infinity`: they never arrive. */
  whyIn = 0;
  /** The answer to `state`. */
  report = part('addresses', '');
  says: (word: 'changed' | 'same') => void = () => {};
  readonly sockets = { open: () => this.#open(), ...usualTiming } as unknown as NodeSockets;

  #open(): NodeSocket {
    let send: (text: string) => void = () => {};
    let ended: (reason: string) => void = () => {};
    const answer = (line: string) => {
      if (line === 'watch' && this.knowsWatch) {
        this.says = (word) => send(`${word}\n`);
        return send('watching\n');
      }
      if (line !== 'watch') send(line === 'state' ? this.report : part('cibadmin', ''));
      ended('end of file');
    };
    return {
      write: (text) => {
        const line = text.trim();
        if (line !== 'watch') this.questions.push(line);
        const late = line === 'why' ? this.whyIn : 0;
        if (this.answerIn + late !== Infinity) setTimeout(() => answer(line), this.answerIn + late);
      },
      onText: (listener) => (send = listener),
      onClose: (listener) => (ended = listener),
      onListening: () => {},
      onAbsent: () => {},
      close: () => {},
    };
  }

  /** The questions since the last time. */
  asked(): readonly string[] {
    return this.questions.splice(0);
  }
}

const part = (name: string, text: string) => `=== ${name}\n${text}=== end 0\n`;

let node: FakeNode;
let members = 0;
let source: PacemakerNodeSource;
const open = () =>
  (source = new PacemakerNodeSource({
    sockets: node.sockets,
    node: 'node-1',
    now: () => Date.now(),
    onChange: () => {},
    onMembershipChange: () => members++,
    onUnchanged: () => {},
  }));

beforeEach(() => {
  vi.useFakeTimers();
  node = new FakeNode();
  members = 0;
});
afterEach(() => {
  source.close();
  vi.useRealTimers();
});

it('asks a node when it reports a change, and also from time to time', async () => {
  open();
  await vi.advanceTimersByTimeAsync(1000);
  // It is asked again when the watch starts, because nothing reported earlier changes.
  expect(node.asked()).toEqual(['state', 'state']);
  for (let seconds = 0; seconds < 28; seconds += 2) {
    node.says('same');
    await vi.advanceTimersByTimeAsync(2000);
  }
  expect(node.asked()).toEqual(['state']);
  // The node reports that nothing changed, so its last answer is still current.
  node.says('same');
  expect(source.lastAnswerAt).toBe(Date.now());
  for (let times = 0; times < 5; times++) node.says('changed');
  await vi.advanceTimersByTimeAsync(1);
  expect(node.asked()).toEqual(['state']);
  node.says('changed');
  await vi.advanceTimersByTimeAsync(200);
  node.says('same');
  expect(node.asked()).toEqual([]);
  await vi.advanceTimersByTimeAsync(50);
  expect(node.asked()).toEqual(['state']);
});

it('asks a node that reports nothing every five seconds', async () => {
  open();
  await vi.advanceTimersByTimeAsync(1000);
  node.asked();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(node.asked()).toEqual(['state', 'state']);
});

it('asks a busy node less often, and asks again if something changed during an answer', async () => {
  node.answerIn = 200;
  open();
  await vi.advanceTimersByTimeAsync(2000);
  node.asked();
  node.says('changed');
  await vi.advanceTimersByTimeAsync(50);
  expect(node.asked()).toEqual(['state']);
  node.says('changed');
  await vi.advanceTimersByTimeAsync(340);
  expect(node.asked()).toEqual([]);
  await vi.advanceTimersByTimeAsync(20);
  expect(node.asked()).toEqual(['state']);
  node.answerIn = 3000;
  while (node.asked().length === 0) await vi.advanceTimersByTimeAsync(100);
  await vi.advanceTimersByTimeAsync(3000);
  node.says('changed');
  await vi.advanceTimersByTimeAsync(1);
  expect(node.asked()).toEqual(['state']);
});

it('asks a node with an older image every second, and when it is resumed', async () => {
  node.knowsWatch = false;
  open();
  await vi.advanceTimersByTimeAsync(3500);
  expect(node.asked()).toEqual(['state', 'state', 'state', 'state']);
  source.setPaused(true);
  await vi.advanceTimersByTimeAsync(3000);
  expect([node.asked(), source.answers]).toEqual([[], false]);
  source.setPaused(false);
  await vi.advanceTimersByTimeAsync(10);
  expect([node.asked(), source.answers]).toEqual([['state'], true]);
});

it('asks for the reasons at first and then only on request, and never shows outdated ones', async () => {
  const mon = readPacemakerFixture('crm-mon.xml');
  node.report = part('crm_mon', mon);
  open();
  await vi.advanceTimersByTimeAsync(1000);
  expect(node.asked()).toEqual(['state', 'why', 'state']);
  expect(source.placementInputs).not.toBeNull();
  node.report = part('crm_mon', mon.replace('role="Promoted"', 'role="Unpromoted"'));
  node.says('changed');
  await vi.advanceTimersByTimeAsync(1000);
  expect([node.asked(), source.placementInputs]).toEqual([['state'], null]);
  source.setRequestsPlacementInputs(true);
  await vi.advanceTimersByTimeAsync(1000);
  expect(node.asked()).toEqual(['state', 'why']);
  expect(source.placementInputs).not.toBeNull();
  expect(members).toBe(0);
});

it('shows an answer without its reasons if they take long or never arrive', async () => {
  const mon = readPacemakerFixture('crm-mon.xml');
  const role = () => source.clusterView?.pacemaker?.instances.map((one) => one.role).includes('Promoted');
  node.report = part('crm_mon', mon);
  open();
  source.setRequestsPlacementInputs(true);
  await vi.advanceTimersByTimeAsync(1000);
  expect([source.answers, role()]).toEqual([true, true]);
  node.report = part('crm_mon', mon.replace('role="Promoted"', 'role="Unpromoted"'));
  node.whyIn = 3000;
  node.says('changed');
  // They are shown together if the reasons arrive soon.
  await vi.advanceTimersByTimeAsync(400);
  expect([source.answers, role()]).toEqual([true, true]);
  await vi.advanceTimersByTimeAsync(200);
  expect([source.answers, role(), source.placementInputs, source.awaitsPlacementInputs]).toEqual([
    true,
    false,
    null,
    true,
  ]);
  await vi.advanceTimersByTimeAsync(3000);
  expect([source.answers, role(), source.placementInputs === null, source.awaitsPlacementInputs]).toEqual([
    true,
    false,
    false,
    false,
  ]);
  node.report = part('crm_mon', mon);
  node.whyIn = Infinity;
  node.says('changed');
  for (let seconds = 1; seconds <= 15; seconds++) {
    node.says('same');
    await vi.advanceTimersByTimeAsync(1000);
    expect([source.answers, role(), source.placementInputs]).toEqual([true, true, null]);
  }
  // It stopped waiting until something changes.
  expect(source.awaitsPlacementInputs).toBe(false);
});

it('asks every second if the node or its Pacemaker does not respond, and counts as late up to a limit', async () => {
  const answer = node.report;
  node.report = part('corosync-quorumtool', readPacemakerFixture('quorumtool.txt')) + '=== crm_mon\n=== end 124\n';
  open();
  await vi.advanceTimersByTimeAsync(1500);
  expect([source.answers, source.asking, source.isResponseLate]).toEqual([true, false, true]);
  node.asked();
  await vi.advanceTimersByTimeAsync(3000);
  expect(node.asked()).toEqual(['state', 'state', 'state']);
  node.report = answer;
  await vi.advanceTimersByTimeAsync(1000);
  expect(source.isResponseLate).toBe(false);
  node.answerIn = Infinity;
  node.says('changed');
  await vi.advanceTimersByTimeAsync(10_500);
  expect([source.answers, source.isResponseLate]).toEqual([false, true]);
  await vi.advanceTimersByTimeAsync(5000);
  expect(source.isResponseLate).toBe(false);
});

it('waits for the reasons of the first answer up to their time limit', async () => {
  node.report = part('crm_mon', readPacemakerFixture('crm-mon.xml'));
  node.whyIn = Infinity;
  open();
  await vi.advanceTimersByTimeAsync(1000);
  expect([source.answers, source.asking]).toEqual([true, true]);
  await vi.advanceTimersByTimeAsync(4000);
  expect([source.answers, source.asking]).toEqual([true, false]);
});

it('reports a changed membership, so that the others are asked too', async () => {
  const mon = readPacemakerFixture('crm-mon.xml');
  node.report = part('crm_mon', mon);
  open();
  await vi.advanceTimersByTimeAsync(1000);
  expect(members).toBe(0);
  node.report = part('crm_mon', mon.replace('online="true"', 'online="false"'));
  node.says('changed');
  await vi.advanceTimersByTimeAsync(1000);
  expect(members).toBe(1);
});
