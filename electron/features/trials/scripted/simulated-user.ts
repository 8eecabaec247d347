import { LabError } from '../../../../shared/errors.ts';
import { listOfferedRemedies } from '../../../../shared/incident/advised-repairs.ts';
import { startRemedyRun } from '../../../../shared/rpc/remedy-calls.ts';
import type { RecipeInfo } from '../../../../shared/model/recipe.ts';
import { isNodeRemoval, type Remedy } from '../../../../shared/verdict/remedy.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import { runScriptOrThrow } from './services.ts';
import type { TestedLab } from './tested-lab.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { getIdleHeadline } from '../checks/prediction.ts';

/**
 * Returns the remedies that the app offers beside the headline, best first. If the headline is green, these are just
 * the lab's general repairs, e.g. for its warnings.
 */
export function listOfferedRepairs(view: LabView, recipe: RecipeInfo): readonly Remedy[] {
  return listOfferedRemedies(view, getIdleHeadline(view), recipe);
}

/**
 * Plays the user in a recipe test: it applies the remedies that a lab offers, through the same calls as the app's
 * buttons.
 */
export class SimulatedUser {
  /** Whether anything was done with `force`. */
  hasForced = false;

  private constructor(
    readonly lab: TestedLab,
    readonly recipe: RecipeInfo,
    private readonly mayForce: boolean,
  ) {}

  /**
   * Creates a user for a lab.
   * @param mayForce whether the user retries with `force` when the guard refuses because data would be lost
   */
  static async create(lab: TestedLab, mayForce = false): Promise<SimulatedUser> {
    const { card: recipeInfo, problem } = await lab.client.call('lab.recipe', { lab: lab.name });
    if (recipeInfo === null) throw new LabError('internal', problem ?? `${lab.name} has no recipe.`);
    return new SimulatedUser(lab, recipeInfo, mayForce);
  }

  get offeredRemedies(): readonly Remedy[] {
    return listOfferedRepairs(this.lab.view, this.recipe);
  }

  /** Applies a remedy. @throws LabError of the command */
  async applyRemedy(remedy: Remedy): Promise<void> {
    this.hasForced ||= isNodeRemoval(remedy) && remedy.force === true;
    try {
      await this.#apply(remedy, { force: false });
    } catch (error) {
      if (!this.mayForce || !(error instanceof LabError) || error.reason !== 'loses-data') throw error;
      this.hasForced = true;
      await this.#apply(remedy, { force: true });
    }
  }

  /** Makes the RPC calls for a remedy, and waits for any run that they start. */
  #apply(remedy: Remedy, { force }: { readonly force: boolean }): Promise<unknown> {
    const testedLab = this.lab;
    const { client, name: lab } = testedLab;
    switch (remedy.do) {
      case 'start':
      case 'resume':
      case 'reconnect':
      case 'restart':
      case 'kill':
        return testedLab.applyChange(() =>
          waitForAll(remedy.nodes.map((node) => client.call('node.act', { lab, node, action: remedy.do, force }))),
        );
      case 'type': {
        // The remedy is a command to type. Run it as in a user's shell, without the strict mode of a recipe's scripts.
        const script = { text: `set +eu +o pipefail\n${remedy.command}`, user: null, variableScope: 'node' } as const;
        return testedLab.applyChange(() =>
          runScriptOrThrow(testedLab, remedy.node ?? testedLab.clientNodes[0] ?? '', remedy.command, script),
        );
      }
      case 'heal':
        return testedLab.applyChange(() => client.call('links.heal', { lab, force }));
      case 'snapshots':
        return Promise.reject(new LabError('input/invalid', 'A list of snapshots repairs nothing.'));
      default:
        return testedLab.performRun(() => startRemedyRun(client, lab, remedy, { force }));
    }
  }
}
