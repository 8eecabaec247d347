import { afterAll, beforeAll, expect, it } from 'vitest';
import { testCommands } from './command-contract.ts';
import { ContractLab } from './contract-lab.ts';
import { testData } from './data-contract.ts';
import { testNodeLifecycle } from './lifecycle-contract.ts';
import { testNetworks } from './network-contract.ts';
import { testSnapshots } from './snapshot-contract.ts';
import type { EngineUnderTestSource } from './subjects.ts';

/**
 * Registers the engine contract: the tests that every engine must pass, including the fake one. Tests that need a real
 * engine are in node-contract.ts.
 */
export function testContract(source: EngineUnderTestSource): void {
  const fixture = new ContractLab(source);
  beforeAll(() => fixture.open());
  afterAll(() => fixture.close());

  it('reports that it is ready', async () => {
    expect(await fixture.engine.health()).toMatchObject({ state: 'ready', engine: source.name, fix: '' });
  });

  testNetworks(fixture);
  testNodeLifecycle(fixture);
  testData(fixture);
  testSnapshots(fixture);
  testCommands(fixture);
}
