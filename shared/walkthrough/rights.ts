import type { RecipeInfo } from '../model/recipe.ts';
import { usesVirtualMachines, type LabRequest } from '../model/request.ts';
import { plural } from '../text/sentences.ts';
import { listWalkthroughLabs, type RequestedLab, type LabNeeds, type Walkthrough } from './walkthrough.ts';

/** The labs and privileges that a third-party walkthrough needs, which the user sees before it starts. */
export interface WalkthroughRights {
  readonly labs: readonly {
    /** E.g. `LXD, 1 node, instances=true`. */
    readonly text: string;
    readonly privileges: readonly string[];
  }[];
  /** Privileges that reach beyond the nodes, to the host. They need a confirmation of their own. */
  readonly overHost: readonly string[];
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
 * Determines which privileges the labs of a walkthrough are actually granted.
 * @param existingLab is used instead of the walkthrough's first lab. It can have more privileges than the walkthrough
 *   asks for, and containers instead of virtual machines
 */
export function getWalkthroughRights(
  requestedLabs: readonly RequestedLab[],
  existingLab: ExistingLab | null = null,
): WalkthroughRights {
  const hostPrivileges = new Set<string>();
  const labs = requestedLabs.map(({ title, needs, privileges }, index) => {
    const reusedLab = index === 0 ? existingLab : null;
    const isVirtual = reusedLab === null ? needs.on === 'vm' : usesVirtualMachines(reusedLab);
    const isSettingOn = (key: string) => [needs, reusedLab].some((lab) => lab?.settings?.[key] === true);
    // Virtual machines need no privileges.
    const granted = privileges.filter(
      ({ with: requiredSetting }) => !isVirtual && (requiredSetting === undefined || isSettingOn(requiredSetting)),
    );
    for (const privilege of granted) if (privilege.overHost === true) hostPrivileges.add(privilege.text);
    // A follow-up is described as `then ACTION NODE KEY=VALUE`.
    const descriptionParts = [
      title,
      `${needs.nodes} ${plural(needs.nodes, 'node', 'nodes')}`,
      ...(isVirtual ? ['virtual machines'] : []),
      ...(needs.memoryMiB === undefined ? [] : [`${needs.memoryMiB} MiB each`]),
      ...formatSettings(needs.settings),
      ...(needs.then ?? []).map((followUp) =>
        ['then', followUp.do, followUp.on ?? [], formatSettings(followUp.with)].flat().join(' '),
      ),
    ];
    return {
      text: descriptionParts.join(', '),
      privileges: granted.filter((privilege) => !privilege.overHost).map(({ text }) => text),
    };
  });
  return { labs, overHost: [...hostPrivileges] };
}

const formatSettings = (settings: LabNeeds['settings'] = {}) =>
  Object.entries(settings).map(([key, value]) => `${key}=${value}`);
