import type { Privilege, RecipeInfo } from './recipe.ts';
import { plural } from './sentences.ts';
import { labsOf, type LabNeeds, type Walkthrough } from './walkthrough.ts';

/** A lab of a walkthrough, with every privilege that its recipe can grant. */
export interface AskedLab {
  readonly title: string;
  readonly needs: LabNeeds;
  readonly privileges: readonly Privilege[];
}

/** What the user is shown before a walkthrough of somebody else starts. */
export interface Rights {
  readonly labs: readonly {
    /** E.g. `LXD, 1 node, instances=true`. */
    readonly text: string;
    readonly privileges: readonly string[];
  }[];
  /** Privileges that reach beyond the nodes. They need a confirmation of their own. */
  readonly overHost: readonly string[];
}

/** The first lab of a walkthrough, and those that its commands deploy. */
export function askedLabs(
  walkthrough: Walkthrough,
  recipes: ReadonlyMap<string, { readonly info: RecipeInfo }>,
): readonly AskedLab[] {
  return labsOf(walkthrough).map((needs) => {
    const info = recipes.get(needs.recipe)?.info;
    return { title: info?.title ?? needs.recipe, needs, privileges: info?.privileges ?? [] };
  });
}

/** @param existing the lab that is used instead of a new one. It can have more rights than the file asks for */
export function rightsOf(asked: readonly AskedLab[], existing: Pick<LabNeeds, 'settings'> | null = null): Rights {
  const overHost = new Set<string>();
  const labs = asked.map(({ title, needs, privileges }, index) => {
    const isOn = (key: string) => [needs, index === 0 ? existing : null].some((lab) => lab?.settings?.[key] === true);
    const granted = privileges.filter((one) => needs.on !== 'vm' && (one.with === undefined || isOn(one.with)));
    for (const one of granted) if (one.overHost === true) overHost.add(one.text);
    const parts = [
      title,
      `${needs.nodes} ${plural(needs.nodes, 'node', 'nodes')}`,
      ...(needs.on === 'vm' ? ['virtual machines'] : []),
      ...(needs.memoryMiB === undefined ? [] : [`${needs.memoryMiB} MiB each`]),
      ...pairs(needs.settings),
      ...(needs.then ?? []).map((next) => ['then', next.do, next.on ?? [], pairs(next.with)].flat().join(' ')),
    ];
    return { text: parts.join(', '), privileges: granted.filter((one) => !one.overHost).map(({ text }) => text) };
  });
  return { labs, overHost: [...overHost] };
}

const pairs = (settings: LabNeeds['settings'] = {}) =>
  Object.entries(settings).map(([key, value]) => `${key}=${value}`);
