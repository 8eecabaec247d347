import { listLabFileActions } from '../../../shared/model/member-actions.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { memoryLimits, type Parameter, type RequestInput, type Setting } from '../../../shared/model/request.ts';
import { serialiseYaml } from '../../lib/files/write-yaml.ts';
import { countNetAddedNodes, type CurrentLab } from './lab-changes.ts';

/** Builds the lab file that would recreate a lab, omitting values that equal their defaults. */
export function exportLabFile({ request, members, actions }: CurrentLab, info: RecipeInfo): RequestInput {
  const { recipe, name, memoryMiB, on, vm } = request;
  const settings = omitDefaults(request.settings, info.parameters);
  const then = actions.map(({ with: values, ...action }) => {
    const nonDefault = omitDefaults(
      values,
      listLabFileActions(info).find(({ id }) => id === action.do)?.parameters ?? [],
    );
    return nonDefault === null ? action : { ...action, with: nonDefault };
  });
  return {
    recipe,
    name,
    nodes: members.length - countNetAddedNodes(actions),
    ...(memoryMiB === (info.memoryMiB ?? memoryLimits.default) ? {} : { memoryMiB }),
    ...(on === undefined ? {} : { on }),
    ...(vm ? { vm } : {}),
    ...(settings === null ? {} : { settings }),
    ...(then.length === 0 ? {} : { then }),
  };
}

/** Formats a lab file as YAML that parses back to the same values. */
export const formatLabFile = (file: RequestInput): string => serialiseYaml(file);

function omitDefaults(values: Readonly<Record<string, Setting>>, parameters: readonly Parameter[]) {
  const nonDefault = Object.entries(values).filter(
    ([key, value]) => parameters.find((one) => one.key === key)?.default !== value,
  );
  return nonDefault.length === 0 ? null : Object.fromEntries(nonDefault);
}
