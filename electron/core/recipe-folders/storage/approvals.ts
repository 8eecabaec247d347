import { LabError } from '../../../../shared/errors.ts';
import { shortenHash, type RecipeApproval } from '../../../../shared/model/recipe-folder.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { labelKeys } from '../../../engines/labels.ts';
import { isOwnedByUser } from '../../../engines/owner.ts';
import type { NodeSpec } from '../../../engines/specs.ts';
import type { TarFile } from '../../../lib/tar.ts';
import type { RecipeNetworks } from '../../recipes/catalogue.ts';
import { isVirtualMachine } from '../../recipes/virtual-machine.ts';
import { weakensHostIsolation } from '../privileges.ts';
import type { CompiledVersion } from './compile.ts';
import { addApprovalRecord, removeRecipeRecords } from './records.ts';
import { parseRecipeManifest } from './version.ts';
import type { RecipeFolderVersions } from './versions.ts';

/** What the user's approvals allow a version of a recipe folder to do. */
export interface RecipePermissions {
  /**
   * How much is approved. `nodes` only allows creating nodes from an existing image. It results from a partial approval
   * (see `RecipeApprovals`).
   */
  readonly extent: 'nothing' | 'nodes' | 'all';
  /**
   * The needs that weaken host isolation and that the user has explicitly allowed. A need is a privilege that the
   * recipe requests for its nodes.
   */
  readonly allowedNeeds: readonly string[];
  /**
   * Whether an approval has to be stored for this version, because the version is new in a trusted folder, or its
   * folder has moved.
   */
  readonly needsApprovalRecord?: boolean;
}

const listNeeds = ({ file }: CompiledVersion) => file.needs.map(({ need }) => need);

const listIsolationWeakeningNeeds = (version: CompiledVersion): readonly string[] =>
  listNeeds(version).filter(weakensHostIsolation);

const createInputError = (field: string, message: string, fix: string) =>
  new LabError('input/invalid', message, { field, fix });

/**
 * Decides which versions of recipe folders may run. A version is the content of a folder at one time, identified by its
 * hash. It contains untrusted code, so it must be one of:
 * - shipped with Quorate;
 * - approved by the user;
 * - in a folder that the user trusts, with the same name as before and no new needs.
 *
 * A version can also be known without its files, from the copy of recipe.yaml in a lab's labels. The user can then only
 * review that copy, and gives a *partial* approval. Once this process has seen the version's folder or upload
 * (`hasSeenFiles`), a partial approval is not enough: the user has to review all files.
 */
export class RecipeApprovals {
  constructor(private readonly versions: RecipeFolderVersions) {}

  /** Returns what a version may do, from its approval or from the trust in its folder. */
  getPermissions(version: CompiledVersion): RecipePermissions {
    const needs = listNeeds(version);
    if (this.versions.isShipped(version)) return { extent: 'all', allowedNeeds: needs };
    const { approvals, trusted: trustedFolders } = this.versions.approvalStore.readRecords();
    const approval = approvals.find(({ hash }) => hash === version.hash);
    const currentFolder = this.versions.findFolder(version);
    const trust = trustedFolders.find(
      (trustedFolder) =>
        trustedFolder.folder === currentFolder &&
        trustedFolder.name === version.file.name &&
        needs.every((need) => trustedFolder.needs.includes(need)),
    );
    const allowedNeeds = [...(approval?.allowed ?? []), ...(trust?.allowed ?? [])];
    const isMoved = currentFolder !== undefined && currentFolder !== approval?.folder;
    if (approval !== undefined && approval.partial !== true)
      return { extent: 'all', allowedNeeds, needsApprovalRecord: isMoved };
    if (trust !== undefined) return { extent: 'all', allowedNeeds, needsApprovalRecord: true };
    const isPartialApprovalEnough = approval !== undefined && !this.versions.hasSeenFiles(version);
    return { extent: isPartialApprovalEnough ? 'nodes' : 'nothing', allowedNeeds };
  }

  /**
   * Stores the user's approval of a version, and a copy of its files. If the files are not available, the approval is
   * partial.
   * @param addsToCatalogue also list the version in the catalogue under the recipe's name
   * @param trustFolder also approve later versions in the same folder
   * @param needsToAllow the needs that weaken host isolation and that the user allows
   * @throws LabError 'input/invalid'
   */
  async approve(
    version: CompiledVersion,
    { add: addsToCatalogue, trustFolder, allow: needsToAllow = [] }: Omit<RecipeApproval, 'hash'>,
  ): Promise<void> {
    const { hash, manifest, file } = version;
    refuseUnknownNeeds(version, needsToAllow);
    if (addsToCatalogue === true) this.#refuseHidingShippedRecipe(file.name);
    const folder = this.versions.findFolder(version);
    if (trustFolder === true && folder === undefined)
      throw createInputError(
        'trustFolder',
        'Only a folder whose path is known can be trusted.',
        'Pass its path to the command line.',
      );
    const files = this.versions.findFiles(version);
    const isPartial = files === null;
    // Files that were seen earlier are missing if their folder has changed or was removed since.
    if (isPartial && (addsToCatalogue === true || this.versions.hasSeenFiles(version)))
      throw createInputError(
        'hash',
        `The files of this version of ${file.name} have changed or are gone.`,
        'Open its folder again.',
      );
    const allowedNeeds = [...new Set([...this.getPermissions(version).allowedNeeds, ...needsToAllow])].filter((need) =>
      listIsolationWeakeningNeeds(version).includes(need),
    );
    const approval = {
      hash,
      name: file.name,
      // The digests of the files that the image is built from, and of all other files.
      build: manifest.build,
      other: manifest.other,
      allowed: allowedNeeds,
      ...(folder === undefined ? {} : { folder }),
      ...(addsToCatalogue === true ? { added: true as const } : {}),
      ...(isPartial ? { partial: true as const } : {}),
    };
    const trust =
      trustFolder === true && folder !== undefined
        ? { folder, name: file.name, needs: listNeeds(version), allowed: allowedNeeds }
        : undefined;
    await this.versions.approvalStore.update(
      (records) => addApprovalRecord(records, approval, trust),
      isPartial ? undefined : { hash, files },
    );
  }

  /** Refuses to add a recipe under a name that currently stands for a shipped recipe. */
  #refuseHidingShippedRecipe(name: string): void {
    const wouldHideShippedRecipe =
      this.versions.listShippedNames().includes(name) &&
      this.versions.findByName(name) === this.versions.findShipped(name);
    if (wouldHideShippedRecipe)
      throw createInputError(
        'name',
        `Quorate has a recipe "${name}" itself.`,
        'Change `name` in recipe.yaml, or deploy the folder without adding it.',
      );
  }

  /** Revokes all approvals of a recipe. @throws LabError 'input/unknown' if it has none */
  async remove(name: string): Promise<void> {
    await this.versions.approvalStore.update((records) => {
      const approvedNames = [...new Set([...records.approvals, ...records.trusted].map((one) => one.name))];
      if (approvedNames.includes(name)) return removeRecipeRecords(records, name);
      throw new LabError('input/unknown', `You have no recipe "${name}" of your own.`, {
        field: 'name',
        fix:
          approvedNames.length === 0
            ? 'Those of Quorate cannot be removed.'
            : `Yours: ${approvedNames.toSorted().join(', ')}.`,
      });
    });
  }

  /**
   * Refuses to create these nodes unless their recipe version and its privileges are approved.
   * @param labNetworks the lab's networks, whose labels hold the recipe's manifest and the lab's owner
   */
  async refuseUnapproved(request: LabRequest, nodes: readonly NodeSpec[], labNetworks: RecipeNetworks): Promise<void> {
    const hash = request.recipeVersion ?? '';
    // In the user's own lab, the approval given for the deploy holds for as long as the lab or one of its snapshots
    // exists.
    const isOwnLab = labNetworks.some(
      ({ labels }) => isOwnedByUser(labels) && parseRecipeManifest(labels[labelKeys.recipeFile], hash) !== null,
    );
    if (isOwnLab) return;
    const version = this.versions.getLabVersion(request.recipe, hash, labNetworks);
    const { extent, allowedNeeds, needsApprovalRecord } = this.getPermissions(version);
    if (extent === 'nothing') throw createUnapprovedError(version);
    const needs = nodes.flatMap((node) => (isVirtualMachine(request, node) ? [] : node.needs));
    const unallowedNeeds = [...new Set(needs)].filter(
      (need) => weakensHostIsolation(need) && !allowedNeeds.includes(need),
    );
    if (unallowedNeeds.length > 0)
      throw new LabError(
        'input/unapproved',
        `${version.file.name} needs ${formatList(unallowedNeeds)}, which weakens the isolation of its nodes from this machine.`,
        {
          field: 'recipe',
          fix: `Deploy it on virtual machines (\`--on vm\`), or allow it: \`${unallowedNeeds.map((need) => `--allow ${need}`).join(' ')}\``,
          recipeVersion: hash,
        },
      );
    // Record the approval now. The build needs a stored copy, since the folder can change before the build begins. The
    // lab needs the folder's path to report later changes.
    if (needsApprovalRecord) await this.approve(version, {});
  }

  /**
   * Returns the files from which to build a recipe's image. Only the files of a shipped or approved version are ever
   * built.
   * @param buildDigest the digest of the files that the image is built from
   * @throws LabError 'image/unavailable'
   */
  getFilesToBuild(name: string, buildDigest: string): readonly TarFile[] {
    const { approvalStore } = this.versions;
    const shipped = this.versions.findShipped(name);
    const matchingApprovals = approvalStore
      .readRecords()
      .approvals.filter((one) => one.build === buildDigest && one.partial !== true);
    // All versions with this digest build the same image, so take the first whose files are still available.
    let files = shipped?.manifest.build === buildDigest ? this.versions.findFiles(shipped) : null;
    for (const { hash } of matchingApprovals) {
      const version = this.versions.findByHash(hash);
      files ??= version === undefined ? null : this.versions.findFiles(version);
    }
    if (files !== null) return files;
    throw new LabError(
      'image/unavailable',
      `The image of ${name} is missing, and Quorate has no approved copy of its files.`,
      {
        fix: 'Add its folder again, with the files that it had at the deploy.',
      },
    );
  }
}

/** Refuses to allow a need that the version does not have, or that requires no permission. */
function refuseUnknownNeeds(version: CompiledVersion, needsToAllow: readonly string[]): void {
  const isolationWeakeningNeeds = listIsolationWeakeningNeeds(version);
  const unknownNeed = needsToAllow.find((need) => !isolationWeakeningNeeds.includes(need));
  if (unknownNeed !== undefined)
    throw createInputError(
      'allow',
      `${version.file.name} has no need "${unknownNeed}" that has to be allowed.`,
      isolationWeakeningNeeds.length === 0 ? 'Leave it out.' : `It has ${formatList(isolationWeakeningNeeds)}.`,
    );
}

const createUnapprovedError = ({ hash, file }: CompiledVersion) =>
  new LabError('input/unapproved', `You have not approved version ${shortenHash(hash)} of the recipe ${file.name}.`, {
    field: 'recipe',
    fix: 'Nothing of it has run. Add its folder, which first shows what it does.',
    recipeVersion: hash,
  });
