import { describe, expect, it } from 'vitest';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import type { CliContext } from '../cli.ts';
import { runDoctorCommand } from './doctor.ts';

const ready: EngineHealth = {
  state: 'ready',
  engine: 'podman',
  version: '4.3.1',
  apiVersion: '1.41',
  cores: 2,
  memoryMiB: 2048,
  tried: ['/run/podman/podman.sock: responds'],
  message: '',
  fix: '',
};
const used = { tag: 'quorate/ovn:11111111', usedBy: ['a-node-1'], isOld: true, isRemovable: false, bytes: 1e8 };
const unused = { tag: 'quorate/ovn:22222222', usedBy: [], isOld: true, isRemovable: true, bytes: 2e8 };
const current = { ...unused, tag: 'quorate/ovn:33333333', isOld: false, bytes: 9e8 };

/** Runs `doctor` with these responses. Returns what it printed, and which calls it made. */
async function run(answers: Readonly<Record<string, unknown>>, options: { clean?: true } = {}) {
  const printed = { out: '', err: '', asked: [] as string[] };
  const cli = {
    json: false,
    write: (text: string) => (printed.out += text),
    stderr: { write: (text: string) => (printed.err += text) },
    client: {
      call: (name: string) => {
        printed.asked.push(name);
        return Promise.resolve(
          {
            'engine.look': ready,
            'recipe.list': [],
            'snapshot.list': [],
            'engine.places': [],
            'engine.forget': [],
            'engine.preflight': { result: null, health: ready },
            ...answers,
          }[name],
        );
      },
    },
  } as unknown as CliContext;
  const error: unknown = await runDoctorCommand(cli, options).then(
    () => null,
    (thrown: unknown) => thrown,
  );
  return { ...printed, error };
}

describe('doctor', () => {
  it('reports problems of an engine that responds, with their fixes', async () => {
    const notes = [{ message: 'The packet filter drops it.', why: 'Its policy is DROP.', fix: 'iptables -I FORWARD' }];
    const { out, error } = await run({ 'engine.look': { ...ready, notes }, 'image.list': [] });
    expect(out).toContain('  note: The packet filter drops it. Its policy is DROP.\n    fix: iptables -I FORWARD\n');
    expect(error).toBeNull();
  });

  it('mentions AppArmor if the engine uses it', async () => {
    expect((await run({ 'engine.look': { ...ready, appArmor: true }, 'image.list': [] })).out).toContain(
      '  AppArmor is enabled',
    );
    expect((await run({ 'image.list': [] })).out).not.toContain('AppArmor');
  });

  it('reports the other engines that labs can run on', async () => {
    const places = [
      { name: 'podman', title: 'Podman', isDefault: true, health: ready },
      { name: 'docker', title: 'Docker', isDefault: false, health: ready },
      {
        name: 'far',
        title: 'Docker context far',
        isDefault: false,
        health: { ...ready, state: 'stopped', message: 'SSH cannot log in to far.', fix: 'ssh me@far' },
      },
    ];
    const { out } = await run({ 'engine.places': places, 'image.list': [] });
    expect(out).toContain('--on docker: ready\n--on far: SSH cannot log in to far.\n  fix: ssh me@far\n');
    expect(out).not.toContain('--on podman');
  });

  describe('with a preflight check', () => {
    const place = { name: 'podman', isDefault: true, health: ready };
    const runWith = (result: unknown, health = ready, places: readonly unknown[] = [place]) =>
      run({ 'engine.look': health, 'engine.places': places, 'engine.preflight': { result, health }, 'image.list': [] });
    const started = { ability: 'start', works: true };

    it('says what works and what does not', async () => {
      const delay = { ability: 'delay', works: false, why: 'nft: Could not process rule' };
      const { out, error } = await runWith({ checks: [started, { ability: 'drop', works: true }, delay] });
      expect(out).toContain('nodes on podman:\n  start with the settings of a node: yes\n');
      expect(out).toContain(
        'links on podman:\n  partitions and loss: yes\n  delay, rate and faults of an underlay: no (nft: Could not process rule)\n',
      );
      expect(error).toBeNull();
    });

    it.each([
      [null, 'nodes and links on podman: not tried; the first deploy tries them'],
      [{ checks: [started] }, 'links on podman: not tried; `quorate doctor --links`'],
      [{ checks: [], whyNotRun: 'The disk is full.' }, 'nodes and links on podman: not tried; The disk is full.'],
    ])('says what was not tried, and succeeds, given %j', async (result, line) => {
      expect(await runWith(result)).toMatchObject({ out: expect.stringContaining(line), error: null });
    });

    it('does not call an engine ready that refuses labs, and fails with the fix', async () => {
      const notes = [{ message: 'No signals.', why: 'Update.', fix: 'upgrade', blocksLabs: true } as const];
      const { out, error } = await runWith({ checks: [started] }, { ...ready, notes });
      expect(out).toContain('engine: needs a fix\n');
      expect(out).toContain('  note: No signals. Update.\n    fix: upgrade\n');
      expect(error).toMatchObject({ code: 'engine/refused', message: 'No signals.', fix: '`upgrade`' });
    });
  });

  it('lists old images, and removes them only with --clean', async () => {
    const { out, err, asked } = await run({ 'image.list': [used, unused, current] });
    expect(out).toContain('3 images: 1.2 GB\n');
    expect(out).not.toContain(current.tag);
    expect(out).toContain('old image quorate/ovn:11111111, used by a-node-1: 100 MB\n');
    expect(out).toContain('old image quorate/ovn:22222222, unused: 200 MB\n');
    expect(err).toContain('`quorate doctor --clean` removes the unused old images, which frees 200 MB.');
    expect(asked).not.toContain('image.removeUnused');
    expect((await run({ 'image.list': [used] })).err).toBe('');
  });

  it('removes old images with --clean, and fails if one cannot be removed', async () => {
    const gone = { tag: unused.tag, why: '' };
    const cleaned = await run(
      { 'image.removeUnused': { removed: [gone], freedBytes: 19e7 }, 'image.list': [used] },
      { clean: true },
    );
    expect(cleaned).toMatchObject({ err: '', error: null });
    expect(cleaned.out).toContain(
      'removed quorate/ovn:22222222\nfreed 190 MB\n1 image: 100 MB\nold image quorate/ovn:11111111',
    );
    const stuck = { tag: unused.tag, why: 'In use.' };
    const { out, error } = await run(
      { 'image.removeUnused': { removed: [stuck], freedBytes: 0 }, 'image.list': [used, unused] },
      { clean: true },
    );
    expect(out).not.toContain('removed');
    expect(error).toMatchObject({ code: 'engine/refused', message: 'quorate/ovn:22222222: In use.' });
  });

  it('does not ask for images if the engine does not respond', async () => {
    const health = { ...ready, state: 'denied', message: 'You do not have permission to use Docker.', fix: 'usermod' };
    const { asked, error } = await run({ 'engine.look': health }, { clean: true });
    expect(asked).toEqual(['engine.look', 'recipe.list', 'engine.forget']);
    expect(error).toMatchObject({ code: 'engine/denied', fix: 'usermod' });
  });

  it('shows how much disk space the snapshots of each lab use', async () => {
    const snapshots = [
      { lab: 'b', bytes: 1_500_000 },
      { lab: 'a', bytes: 900_000_000 },
      { lab: 'b', bytes: 500_000 },
      { lab: 'a', bytes: 300_000_000 },
    ];
    const { out } = await run({ 'image.list': [], 'snapshot.list': snapshots.slice(0, 3) });
    expect(out).toContain('1 snapshot of a: 900 MB\n2 snapshots of b: 2.0 MB\n');
    expect((await run({ 'image.list': [], 'snapshot.list': snapshots })).out).toContain('2 snapshots of a: 1.2 GB\n');
  });
});
