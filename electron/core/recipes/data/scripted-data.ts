import { requireDataDescription } from './commands.ts';
import type { RecipeData } from './data.ts';
import { parseDataDescription } from './description.ts';
import { planScriptedLoad, requireAllMembers } from './scripted-load.ts';
import { attemptScript, requireSuccess, getScriptFilePath, type DataScripts } from './scripts.ts';

/**
 * Implements `quorate data` (saving and loading a database) with a recipe's bash scripts, which call the product's own
 * tools in the nodes.
 */
export function createScriptedData(scripts: DataScripts): RecipeData {
  const { database, accepts, planSwitchToStagedData } = scripts;
  return {
    database,
    accepts,
    workspace: scripts,
    ...(planSwitchToStagedData && { planSwitchToStagedData }),
    save: async (server) => {
      const file = getScriptFilePath(server, 'save');
      const failurePrefix = 'The data could not be saved';
      // The file is only read when the caller iterates over the content.
      const content = server.workspace.streamScriptOutput(`cat ${file}`, server.signal);
      const output = requireSuccess(
        await attemptScript(scripts, server, { scriptName: 'save' }),
        failurePrefix,
        server,
      );
      // A `save` script that prints a `format` line has described its file. Otherwise the `check` script describes it.
      if (/^format /m.test(output)) return { ...parseDataDescription(output), content };
      const checkResult = await attemptScript(scripts, server, { scriptName: 'check', inputFile: file });
      // The saved file is complete, so drop the check's remarks about what a load would leave out.
      return {
        ...parseDataDescription(requireSuccess(checkResult, failurePrefix, server)),
        leftOut: [],
        notes: [],
        content,
      };
    },
    check: async (server, { fileNamesText, addsToExistingData, requireMemory }) => {
      // With `planSwitchToStagedData`, every member has to load the file.
      if (planSwitchToStagedData !== undefined) requireAllMembers(server.lab);
      const { workspace } = server;
      const environment = addsToExistingData ? { add: 'true' } : {};
      const checkResult = await attemptScript(scripts, server, { scriptName: 'check', environment });
      // A check that runs out of memory fails, but may still have printed how much it needs.
      if (checkResult.exitCode !== 0) requireMemory(parseDataDescription(checkResult.stdout).memoryMiB);
      const description = requireDataDescription(checkResult, fileNamesText, workspace.node);
      const checked = { name: fileNamesText, workspace, environment, counts: description.has };
      return { description, plan: (context) => planScriptedLoad(scripts, checked, context) };
    },
  };
}
