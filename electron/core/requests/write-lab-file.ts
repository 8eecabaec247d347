import { actionsToFollow } from '../../../shared/model/member-actions.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { memoryLimits, type Parameter, type RequestInput, type Setting } from '../../../shared/model/request.ts';
import { writeYaml } from '../../lib/files/write-yaml.ts';
import { growthBy, type PresentLab } from './lab-changes.ts';

/** The lab file of a lab, without the values that are defaults. */
export function labFileOf({ request, members, actions }: PresentLab, info: RecipeInfo): RequestInput {
  const { recipe, name, memoryMiB, on, vm } = request;
  const settings = ownValues(request.settings, info.parameters);
  const then = actions.map(({ with: all, ...action }) => {
    const own = ownValues(all, actionsToFollow(info).find(({ id }) => id === action.do)?.parameters ?? []);
    return own === null ? action : { ...action, with: own };
  });
  return {
    recipe,
    name,
    nodes: members.length - growthBy(actions),
    ...(memoryMiB === (info.memoryMiB ?? memoryLimits.default) ? {} : { memoryMiB }),
    ...(on === undefined ? {} : { on }),
    ...(vm ? { vm } : {}),
    ...(settings === null ? {} : { settings }),
    ...(then.length === 0 ? {} : { then }),
  };
}

/** As YAML that reads back the same. */
export const labFileText = (file: RequestInput): string => writeYaml(file);

function ownValues(all: Readonly<Record<string, Setting>>, parameters: readonly Parameter[]) {
  const own = Object.entries(all).filter(
    ([key, value]) => parameters.find((one) => one.key === key)?.default !== value,
  );
  return own.length === 0 ? null : Object.fromEntries(own);
}
