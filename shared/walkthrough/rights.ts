import type { RecipeNeed } from '../model/recipe-need.ts';
import type { Privilege, RecipeInfo } from '../model/recipe.ts';
import { usesVirtualMachines, type LabRequest } from '../model/request.ts';
import { plural } from '../text/sentences.ts';
import { listWalkthroughLabs, type RequestedLab, type LabNeeds, type Walkthrough } from './walkthrough.ts';
import { formatZones } from '../model/zone-layout.ts';

/** The labs and privileges that a third-party walkthrough needs, which the user sees before it starts. */
export interface WalkthroughRights {
  readonly labs: readonly {
    /** E.g. `LXD, 1 node, instances=true`. */
    readonly text: string;
    readonly privileges: readonly string[];
  }[];
  /** Privileges that reach beyond the nodes, to the host. They need a confirmation of their own. */
  readonly overHost: readonly string[];
  /** Those of them that have a name in `--allow`, once for each recipe. */
  readonly needs: readonly (RecipeNeed & { readonly text: string })[];
}

/**
 * Lists the labs that a walkthrough needs, with their privileges: its first lab, and those that its commands deploy.
 */
export function listRequestedLabs(
  walkthrough: Walkthrough,
  getRecipeInfo: (needs: LabNeeds) => RecipeInfo | undefined,
): readonly RequestedLab[] {
  return listWalkthroughLabs(walkthrough).map((needs) => {
    const info = getRecipeInfo(needs);
    return { title: info?.title ?? needs.recipe, needs, privileges: info?.privileges ?? [] };
  });
}

/** The properties of an existing lab that determine its privileges. */
export type ExistingLab = Pick<LabRequest, 'settings' | 'on' | 'vm'>;

/**
 * Determines which privileges the labs of a walkthrough are actually granted. A requested lab lists all that its recipe
 * can grant. Virtual machines get none of them, and some are only granted if a boolean setting is on.
 * @param existingLab is used instead of the walkthrough's first lab. It can have more privileges than the walkthrough
 *   asks for, and containers instead of virtual machines
 */
export function getWalkthroughRights(
  requestedLabs: readonly RequestedLab[],
  existingLab: ExistingLab | null = null,
): WalkthroughRights {
  const hostPrivileges = new Set<string>();
  const needsByKey = new Map<string, WalkthroughRights['needs'][number]>();
  const labs = requestedLabs.map(({ title, needs, privileges }, index) => {
    const reusedLab = index === 0 ? existingLab : null;
    const isVirtual = reusedLab === null ? needs.on === 'vm' : usesVirtualMachines(reusedLab);
    const isSettingOn = (key: string) => [needs, reusedLab].some((lab) => lab?.settings?.[key] === true);
    const granted = privileges.filter(
      ({ with: requiredSetting }) => !isVirtual && (requiredSetting === undefined || isSettingOn(requiredSetting)),
    );
    // Privileges over the host are listed once for the whole walkthrough, and all others with their lab.
    for (const privilege of granted) if (reachesHost(privilege)) hostPrivileges.add(privilege.text);
    for (const { need, text } of granted)
      if (need !== undefined) needsByKey.set(`${needs.recipe} ${need}`, { recipe: needs.recipe, need, text });
    return {
      text: describeLab(title, needs, isVirtual),
      privileges: granted.filter((privilege) => !reachesHost(privilege)).map(({ text }) => text),
    };
  });
  return { labs, overHost: [...hostPrivileges], needs: [...needsByKey.values()] };
}

/** Whether a privilege lets the nodes take over the host, or connect to it and its networks. */
const reachesHost = (privilege: Privilege) => privilege.overHost === true || privilege.need !== undefined;

/**
 * Describes a lab for the user, e.g. `LXD, 3 nodes, virtual machines, instances=true`.
 * @param needs what the walkthrough asks for: the size, the settings, and the follow-ups under `then`
 */
function describeLab(title: string, needs: LabNeeds, isVirtual: boolean): string {
  // A follow-up is described as `then ACTION NODE KEY=VALUE`.
  const followUps = (needs.then ?? []).map((followUp) =>
    ['then', followUp.do, followUp.on ?? [], formatSettings(followUp.with)].flat().join(' '),
  );
  return [
    title,
    `${needs.nodes} ${plural(needs.nodes, 'node', 'nodes')}`,
    ...(needs.zones === undefined ? [] : [`zones ${formatZones(needs.zones)}`]),
    ...(isVirtual ? ['virtual machines'] : []),
    ...(needs.memoryMiB === undefined ? [] : [`${needs.memoryMiB} MiB each`]),
    ...formatSettings(needs.settings),
    ...followUps,
  ].join(', ');
}

const formatSettings = (settings: LabNeeds['settings'] = {}) =>
  Object.entries(settings).map(([key, value]) => `${key}=${value}`);
