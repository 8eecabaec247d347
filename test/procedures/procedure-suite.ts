import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Engine } from '../../electron/engines/engine.ts';
import { openEngine } from '../engine/open-engine.ts';
import { buildCli, quorate } from '../engine/quorate.ts';
import { pendingTunnelChecks } from '../engine/tunnels.ts';
import { expectOneClusterWithAllWrites, inspectRepairs, offersSafeRepair, runSafeRepairs } from './check-repairs.ts';
import { ProcedureLab } from './procedure-lab.ts';
import type { Procedure, ProcedureStep, ProcedureSubject } from './procedure.ts';

const options = { timeout: 900_000, tags: ['independent'] };

const describeStep = (step: ProcedureStep): string =>
  'kill' in step ? `the loss of ${step.kill.join(' and ')}` : `${step.on}: ${step.run}`;

/**
 * Defines a test for each step of these procedures: whatever Quorate calls a safe repair after that step may neither
 * lose an acknowledged write nor create a second cluster.
 *
 * After a repair, the next test restores the snapshot of the healthy lab and types the earlier steps again. A snapshot
 * from the middle of a procedure would not do: a restore starts the servers that the procedure has stopped, and
 * forgets the roles that were only in memory.
 */
export function procedureSuite(subject: ProcedureSubject, procedures: readonly Procedure[]): void {
  let engine: Engine;
  let lab: ProcedureLab;
  /** The steps that were carried out on the healthy lab. Null if anything else has changed it. */
  let performed: readonly ProcedureStep[] | null = [];

  beforeAll(async () => {
    await buildCli();
    engine = await openEngine();
    lab = new ProcedureLab(engine, subject);
    await lab.deploy();
  }, 600_000);
  // These labs have no workloads.
  afterEach(() => void pendingTunnelChecks.delete(lab.name));
  afterAll(async () => {
    await quorate('destroy', lab.name, '--yes');
    engine.close();
  });

  async function reachEndOf(steps: readonly ProcedureStep[]): Promise<void> {
    const reusable = performed?.every((step, index) => step === steps[index]) === true ? performed : null;
    performed = null;
    if (reusable === null) await lab.restore();
    for (const step of steps.slice(reusable?.length ?? 0)) await lab.perform(step);
    performed = steps;
  }

  for (const { title, steps } of procedures)
    describe(title, () => {
      for (const [index, step] of steps.entries())
        test(`step ${index + 1}, ${describeStep(step)}`, options, async ({ annotate }) => {
          await reachEndOf(steps.slice(0, index + 1));
          let begun: readonly string[] = [];
          if (offersSafeRepair(await inspectRepairs(lab))) {
            performed = null;
            begun = await runSafeRepairs(lab);
          }
          await annotate(`Safe repairs: ${begun.join(', ') || 'none'}`);
          // Otherwise Quorate could pass by calling nothing safe.
          if ('kill' in step) expect(begun, 'Killed nodes can safely be started').not.toEqual([]);
        });

      test('ends in one working cluster with all writes', options, async () => {
        await reachEndOf(steps);
        await lab.writeUntilAcknowledged('any');
        await expectOneClusterWithAllWrites(lab, 'After the procedure');
        await lab.waitForReplication();
      });
    });
}
