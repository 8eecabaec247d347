import { nodeCommand } from '../../recipes/commands.ts';
import { explainRefusedConfig, findReservedParameter, type RecipeConfig } from '../../recipes/config.ts';
import type { NodeCommand } from '../../steps/step.ts';
import type { BashScript, FileConfig } from '../format/recipe-file.ts';

/** Implements the key `config` of a lab for a recipe folder, with the scripts under the folder's key `config`. */
export function buildFolderConfig({ about, example, reserved, set, check }: FileConfig): RecipeConfig {
  return {
    about,
    example,
    findReserved: (key) => findReservedParameter(reserved, key),
    buildNodeCommands(node, config) {
      // With `--once`, a resumed plan neither appends a parameter again, nor tests it beside a running server.
      const runOnce = (name: string, script: BashScript, subject?: string): NodeCommand => ({
        ...nodeCommand(node, 'run-script', '--once', `config-${name}`),
        stdin: [script],
        explainFailure: explainRefusedConfig(node, subject),
      });
      const keys = Object.keys(config).join(' ');
      return [
        ...Object.entries(config).map(([key, value], index) => ({
          ...runOnce(String(index + 1), set, `The parameter ${key}`),
          environment: { key, value },
        })),
        ...(check === null ? [] : [{ ...runOnce('check', check), environment: { keys } }]),
      ];
    },
  };
}
