import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { analyseFaults } from '../../shared/incident/faults.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { ResultEntry } from '../../shared/model/result.ts';
import type { WritingView } from '../../shared/model/writing.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { startBackend, type Backend } from '../e2e/backend.ts';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { inspectWithCli, quorate, testStateEnvironment } from './quorate.ts';

const lab = 'laptop-day';
/** Long enough to count as sleep although the monotonic clock runs on. */
const sleepMs = 20_000;

await describeOnOtherEngine('docker', ['ovn'], (other) => {
  let backend: Backend;
  let views: LabView[] = [];
  let writing: WritingView | null = null;
  let results: readonly ResultEntry[] = [];

  const eventually = (check: () => void) => vi.waitFor(check, { timeout: 90_000, interval: 100 });
  const listCodes = (view = views.at(-1)) => view?.warnings.map(({ code }) => code);
  const waitUntilHealthy = () =>
    eventually(() => expect(views.slice(-1).map((view) => computeVerdict(view, 0))).toMatchObject([{ healthy: true }]));
  const listIncidents = () =>
    results.flatMap((result) =>
      result.kind === 'incident' ? [result.figures.faults.map(({ happened }) => happened)] : [],
    );

  beforeAll(async () => {
    await expectQuorateSucceeds('deploy', 'ovn-raft', '--name', lab);
    backend = await startBackend(testStateEnvironment);
    backend.client.subscribe('lab', { lab }, (view) => views.push(view));
    backend.client.subscribe('writing', { lab }, (view) => (writing = view));
    backend.client.subscribe('results', {}, (entries) => (results = entries));
    await waitUntilHealthy();
  }, 300_000);
  afterAll(async () => {
    await backend.close();
    await expectQuorateSucceeds('destroy', lab, '--yes');
  });

  it('names sleep, and counts it as no outage', async () => {
    await backend.client.call('writing.start', { lab });
    await eventually(() => expect(writing?.acknowledged).toBeGreaterThan(5));
    await other().laptop.sleep([backend.pid]);
    await setTimeout(sleepMs);
    views = [];
    const acknowledgedBefore = writing?.acknowledged ?? 0;
    await other().laptop.wake();
    await eventually(() => expect(listCodes()).toEqual(['computer/slept']));
    await eventually(() => expect(writing?.acknowledged).toBeGreaterThan(acknowledgedBefore + 25));
    await backend.client.call('writing.stop', { lab });
    expect(views.filter((view) => computeVerdict(view, 0).background !== 'none')).toEqual([]);
    expect(writing?.longestPause ?? 0).toBeLessThan(sleepMs);
    expect(listIncidents()).toEqual([]);
  });

  it('puts timeouts down to an engine that gets no processor time', async () => {
    await other().laptop.sleep();
    try {
      await eventually(() => expect(listCodes()).toEqual(['computer/overloaded']));
    } finally {
      await other().laptop.wake();
    }
    await waitUntilHealthy();
  });

  it('names a restart of the engine, with one repair and one entry in Results', async () => {
    const notice = 'Docker was restarted, and the lab is stopped';
    const earlierIncidents = listIncidents();
    await other().laptop.quitEngine();
    await eventually(() => expect(listCodes()).toEqual(['engine/away']));
    await other().laptop.startEngine();
    await eventually(() => expect(listCodes()).toEqual(['engine/restarted']));
    expect(views.slice(-1).flatMap((view) => analyseFaults(view, []).faults)).toEqual([]);
    const { stdout } = await quorate('inspect', lab);
    expect(stdout).toContain(notice);
    expect(stdout).toMatch(new RegExp(`quorate start ${lab}$`, 'm'));
    await expectQuorateSucceeds('start', lab);
    await waitUntilHealthy();
    await eventually(() => expect(listIncidents()).toEqual([[notice], ...earlierIncidents]));
  });

  it('still calls servers that hang a fault', async () => {
    const signalServers = (signal: string) =>
      expectQuorateSucceeds('exec', lab, 'node-3', '--', 'pkill', signal, 'ovsdb-server');
    await signalServers('-STOP');
    await eventually(() => expect(listCodes()).toContain('replica/stopped'));
    await signalServers('-CONT');
    await waitUntilHealthy();
  });

  it('tells a reboot from a lab that the user has stopped, in a process that saw neither', async () => {
    const rebootAndInspect = async () => {
      await other().laptop.powerOff();
      await other().laptop.boot();
      return (await inspectWithCli(lab)).warnings.filter(({ code }) => code === 'engine/restarted');
    };
    expect((await rebootAndInspect())[0]?.message).toMatch(/^Docker was restarted, which stopped the lab\./);
    await expectQuorateSucceeds('start', lab);
    await expectQuorateSucceeds('stop', lab);
    expect(await rebootAndInspect()).toEqual([]);
  });
});
