import { LabError } from '../../../shared/errors.ts';
import type { NodeCommand, Operator } from '../../steps/step.ts';

interface Parts {
  /** Its server runs during the fault, so it is compared before clients can reach it again. */
  readonly isReadable: boolean;
  /** Ends the fault. */
  readonly wake: () => Promise<void>;
  /** The commands that make the old primary follow. None unless another was promoted by hand. */
  readonly commands: () => readonly NodeCommand[];
  /** @throws LabError 'input/invalid' if those would erase data of the user */
  readonly check: (operator: Operator) => Promise<string>;
  readonly operator: Operator;
}

/** Brings the broken node of a drill back. A run shows each part as a step, and an undo does those that are left. */
export class Comeback {
  #isAwake = false;
  #verdict: 'open' | 'passed' | 'refused' = 'open';

  constructor(private readonly parts: Parts) {}

  async wake(): Promise<void> {
    if (!this.#isAwake) await this.parts.wake();
    this.#isAwake = true;
  }

  /** @returns the result in words @throws LabError 'input/invalid' */
  async check(operator: Operator): Promise<string> {
    try {
      const result = await this.parts.check(operator);
      this.#verdict = 'passed';
      return result;
    } catch (error) {
      if (error instanceof LabError && error.code === 'input/invalid') this.#verdict = 'refused';
      throw error;
    }
  }

  /** After a refusal, the node keeps its data and its role. @throws LabError */
  async finish(): Promise<void> {
    const { commands, operator, isReadable } = this.parts;
    if (this.#verdict === 'refused') return;
    const isOpen = this.#verdict === 'open' && commands().length > 0;
    if (isOpen && isReadable) await this.check(operator);
    await this.wake();
    if (isOpen && !isReadable) await this.check(operator);
    for (const command of commands()) await operator.run(command);
  }
}
