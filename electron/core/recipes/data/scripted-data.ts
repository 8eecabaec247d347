import { descriptionOrRefusal } from './commands.ts';
import type { RecipeData } from './data.ts';
import { readDescription } from './description.ts';
import { planScriptedLoad, requireAllMembers } from './scripted-load.ts';
import { attemptScript, requireSuccess, scriptFile, type DataScripts } from './scripts.ts';

/** `quorate data` for a product whose own tools in the nodes do the work. */
export function scriptedData(scripts: DataScripts): RecipeData {
  const { database, accepts, switchOver } = scripts;
  return {
    database,
    accepts,
    workspace: scripts,
    ...(switchOver && { switchOver }),
    save: async (server) => {
      const file = scriptFile(server, 'save');
      const what = 'The data could not be saved';
      const content = server.workspace.read(`cat ${file}`, server.signal);
      const output = requireSuccess(await attemptScript(scripts, server, { script: 'save' }), what, server);
      if (/^format /m.test(output)) return { ...readDescription(output), content };
      const checked = await attemptScript(scripts, server, { script: 'check', input: file });
      // What a load would leave out is still in the file.
      return { ...readDescription(requireSuccess(checked, what, server)), leftOut: [], notes: [], content };
    },
    check: async (server, { name, add, requireMemory }) => {
      if (switchOver !== undefined) requireAllMembers(server.lab);
      const { workspace } = server;
      const environment = add ? { add: 'true' } : {};
      const printed = await attemptScript(scripts, server, { script: 'check', environment });
      // A check that runs out of memory fails, and can still estimate how much it needs.
      if (printed.exitCode !== 0) requireMemory(readDescription(printed.stdout).memoryMiB);
      const description = descriptionOrRefusal(printed, name, workspace.node);
      const checked = { name, workspace, environment, has: description.has };
      return { description, plan: (context) => planScriptedLoad(scripts, checked, context) };
    },
  };
}
