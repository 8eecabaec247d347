import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { analyseFaults } from '../../../../../shared/incident/faults.ts';
import type { LabEvent } from '../../../../../shared/model/event.ts';
import type { HistoryEntry } from '../../../../../shared/model/history.ts';
import type { StoredIncident } from '../../../../../shared/model/incident.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { listRepairs } from '../../../../../shared/verdict/repairs.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';
import { ScriptedLab } from '../../../../../test/fakes/runs/scripted-lab.ts';
import { cluster } from '../../../../../test/fakes/shared/replicas.ts';
import { useFakeSleep } from '../../../../../test/fakes/sleep.ts';
import { IncidentRecorder } from '../../incidents.ts';
import { Labs } from '../../labs.ts';

let lab: ScriptedLab;
let labs: Labs;
let view: LabView;
let events: LabEvent[];
let history: HistoryEntry[];
let incidents: Map<number, StoredIncident>;
let sleep: (ms: number) => void;

const seconds = (count: number) => vi.advanceTimersByTimeAsync(count * 1000);
const names = ['node-1', 'node-2', 'node-3'];
const noQuorum = { code: 'database/no-quorum', message: 'OVN NB has no quorum.' } as const;

/** Lets this many servers time out. */
function silence(count: number): void {
  const database = cluster(names.map((_, index) => (index < 3 - count ? 'up' : 'silent')));
  const replicas = database.replicas.map((one) => ({
    ...one,
    kind: one.answers ? one.kind : ('unknown' as const),
    servers: one.servers.map((server) => ({ ...server, address: server.address.replace('172.28.31', '10.9.0') })),
  }));
  const answers = new Map(replicas.map((one) => [one.node, { source: '', observedAt: 0, answers: one.answers }]));
  lab.script.update({ databases: [{ ...database, replicas }], answers, warnings: count > 1 ? [noQuorum] : [] });
}

const codes = () => view.warnings.map(({ code }) => code);
const headline = () => {
  const { text, detail, background } = computeVerdict(view, view.at);
  return [text, detail, background];
};
const stored = () => [...incidents.values()].map(({ faults }) => faults.map(({ happened }) => happened));
const reasons = () => events.flatMap(({ attributes }) => attributes['reason'] ?? []);

beforeEach(async () => {
  vi.useFakeTimers();
  sleep = useFakeSleep();
  lab = await ScriptedLab.open();
  lab.close();
  await lab.engine.nodes.start(await lab.createNode('node-3', '10.9.0.13'));
  [events, history, incidents] = [[], [], new Map()];
  const watchHistory = (_lab: string, onHistory: (value: { entries: HistoryEntry[] }) => void) => {
    const timer = setTimeout(() => onHistory({ entries: history }));
    return () => clearTimeout(timer);
  };
  labs = new Labs({ engine: lab.engine, recipes: lab.recipes, now: () => Date.now(), watchHistory });
  silence(0);
  labs.watch('a', (next) => (view = next), vi.fn(), { needsUsage: false });
  labs.watchEvents('a', (batch) => events.push(...batch));
  new IncidentRecorder(
    labs,
    async (one) => void incidents.set(one.at, one),
    () => () => undefined,
    () => Date.now(),
  ).track('a');
  await seconds(1);
});

afterEach(() => {
  labs.close();
  vi.useRealTimers();
});

describe('after sleep', () => {
  it('shows one notice until the servers are back, and records no outage', async () => {
    sleep(180_000);
    silence(2);
    await seconds(20);
    expect([codes(), headline()]).toEqual([
      ['computer/waking'],
      ['Checking…', 'This computer slept for 3 min', 'none'],
    ]);
    expect([analyseFaults(view, events).faults, listRepairs(view, [])]).toEqual([[], []]);
    silence(0);
    await seconds(1);
    expect([codes(), computeVerdict(view, view.at).healthy]).toEqual([['computer/slept'], true]);
    await seconds(40);
    expect([codes(), stored(), reasons()]).toEqual([[], [], ['This computer slept for 3 min']]);
    expect(events.filter(({ action }) => ['silent', 'no-leader'].includes(action))).toEqual([]);
    expect(labs.getPastView('a', Date.now() - 120_000).view).toBeNull();
    expect(lab.script.open).toBe(1);
  });

  it('replaces the observers, but not during a run', async () => {
    const isReplacedBySleep = async () => {
      const { context } = lab.script;
      sleep(180_000);
      silence(0);
      await seconds(1);
      return lab.script.context !== context;
    };
    expect(await isReplacedBySleep()).toBe(true);
    labs.setRun('a', 'run-1');
    expect(await isReplacedBySleep()).toBe(false);
  });

  it('excuses a warning that the new observer was still timing when the lab looked recovered', async () => {
    sleep(180_000);
    lab.script.awaitsWarnings = true;
    silence(0);
    await seconds(7);
    lab.script.awaitsWarnings = false;
    lab.script.update({ warnings: [{ code: 'daemon/stopped', message: 'A daemon is not connected.' }] });
    await seconds(1);
    expect([codes(), headline()[2]]).toEqual([['computer/waking'], 'none']);
  });

  it('shows an outage that lasts', async () => {
    sleep(180_000);
    silence(2);
    await seconds(31);
    expect([codes()[0], headline()[2]]).toEqual(['database/no-quorum', 'danger']);
  });

  it('shows at once that a node is killed', async () => {
    sleep(180_000);
    silence(2);
    await seconds(1);
    await lab.engine.nodes.kill(lab.getNodeId('node-3'));
    await seconds(1);
    expect(headline()[2]).toBe('danger');
  });

  it('does not add the time asleep to the headline of an open incident', async () => {
    await lab.engine.nodes.kill(lab.getNodeId('node-3'));
    silence(1);
    await seconds(15);
    silence(1);
    await seconds(1);
    sleep(180_000);
    silence(1);
    await seconds(15);
    const headlineMs = [...incidents.values()].flatMap(({ headlines }) => headlines.map(({ ms }) => ms));
    expect(stored()).toEqual([['node-3 was killed']]);
    expect(Math.max(...headlineMs)).toBeLessThan(40_000);
  });
});

describe('a restart of the engine', () => {
  /** Stops all nodes as an engine does that shuts down, and lets it come back. */
  async function restart({ hasStoppedNode = false, exitCode = 143 } = {}): Promise<void> {
    for (const id of lab.ids) {
      lab.engine.die(id, exitCode);
      await seconds(2);
    }
    silence(3);
    lab.engine.goAway();
    await seconds(600);
    expect([codes(), headline()]).toEqual([['engine/away'], ['Unknown', 'The engine does not respond', 'none']]);
    const list = lab.engine.list.bind(lab.engine);
    vi.spyOn(lab.engine, 'list').mockImplementation(async (name) => {
      const listing = await list(name);
      return {
        ...listing,
        nodes: listing.nodes.map((node) => ({ ...node, restart: { subject: 'Docker', hasStoppedNode } })),
      };
    });
    lab.engine.comeBack();
    await seconds(10);
  }

  it('is one notice with one repair, and one entry in Results', async () => {
    await restart({ hasStoppedNode: true, exitCode: 255 });
    const notice = 'Docker was restarted, which stopped the lab';
    expect([codes(), headline()]).toEqual([['engine/restarted'], ['Stopped', notice, 'none']]);
    expect([analyseFaults(view, events).faults, listRepairs(view, [])]).toEqual([[], [{ do: 'start', nodes: names }]]);
    expect(view.nodes.map(({ ended }) => ended)).toEqual(['stopped', 'stopped', 'stopped']);
    expect((await labs.listSummaries())[0]?.warnings).toEqual(view.warnings);
    for (const id of lab.ids) {
      await lab.engine.nodes.start(id);
      await seconds(3);
    }
    silence(0);
    await seconds(1);
    expect([...incidents.values()]).toMatchObject([
      { faults: [{ happened: notice }], headlines: [{ text: 'Stopped', ground: 'none' }], isRepaired: true },
    ]);
  });

  describe('followed by a start', () => {
    beforeEach(() => restart({ hasStoppedNode: true, exitCode: 255 }));

    async function start(ids: readonly string[]): Promise<void> {
      for (const id of ids) {
        await lab.engine.nodes.start(id);
        silence(2);
        await seconds(1);
        expect([codes(), headline()]).toEqual([
          ['lab/starting'],
          ['Starting…', 'The lab is starting after a restart', 'none'],
        ]);
        expect(analyseFaults(view, events).faults).toEqual([]);
      }
    }

    it('reads as starting until the lab is healthy, and no longer', async () => {
      await start(lab.ids);
      silence(0);
      await seconds(1);
      expect([codes(), stored()]).toEqual([[], [['Docker was restarted, which stopped the lab']]]);
      silence(2);
      await seconds(5);
      expect(headline()[2]).toBe('danger');
    });

    it('shows an outage that lasts', async () => {
      await start(lab.ids);
      await seconds(35);
      expect(headline()[2]).toBe('danger');
    });

    it('shows the nodes that were not started', async () => {
      await start(lab.ids.slice(0, 1));
      await seconds(5);
      expect(analyseFaults(view, events).faults.filter(({ kind }) => kind === 'node')).toHaveLength(2);
    });

    it('shows at once that a node is killed', async () => {
      await start(lab.ids);
      await lab.engine.nodes.kill(lab.getNodeId('node-3'));
      await seconds(1);
      expect(headline()[2]).toBe('danger');
    });
  });

  it('is not named as the cause if the nodes exited before it', async () => {
    await restart();
    expect(headline()[1]).toBe('Docker was restarted, and the lab is stopped');
  });

  it('is not mentioned if the user had stopped the nodes', async () => {
    const powerChanges = names.flatMap((name) => [true, false].map((isOn) => ({ name: `a-${name}`, isOn })));
    history = [{ rows: [], powerChanges } as unknown as HistoryEntry];
    await restart();
    expect(codes()).not.toContain('engine/restarted');
  });

  it('is not mentioned if somebody had killed the nodes', async () => {
    await restart({ exitCode: 137 });
    expect(analyseFaults(view, events)).toMatchObject({ notice: null, faults: { length: 3 } });
  });
});
