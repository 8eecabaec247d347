import { hasVotes } from '../../../../shared/model/database.ts';
import type { RecipeInfo } from '../../../../shared/model/recipe.ts';
import { nodeLimits, type LabRequest } from '../../../../shared/model/request.ts';
import type { FileDatabase, RecipeFile } from '../../../core/recipe-folders/format/recipe-file.ts';
import type { ClientScripts, RecipeTroubles } from '../../../core/recipes/troubles/trouble.ts';

/** What a test knows of any recipe. The file of a folder is one. */
export interface Tested extends Pick<RecipeFile, 'name' | 'nodes' | 'settings'> {
  /** Only those of a folder have a `status`. */
  readonly databases: readonly (Pick<FileDatabase, 'id' | 'kind' | 'leaderless' | 'words'> &
    Partial<Pick<FileDatabase, 'status' | 'user'>>)[];
  readonly canary: ClientScripts | null;
  /** What all its labs have instead of the defaults. */
  readonly usualSettings?: LabRequest['settings'];
}

/** A recipe that is not a folder. */
export const testedOf = (info: RecipeInfo, { client, settings = {} }: RecipeTroubles): Tested => ({
  name: info.kind,
  nodes: { default: info.defaultNodes, min: nodeLimits.min, max: info.maxNodes ?? nodeLimits.usual },
  settings: info.parameters,
  databases: info.databases.map((database) => ({
    id: database.id,
    kind: hasVotes(database) ? 'majority' : 'primary',
    leaderless: database.traits.leaderless === true,
    words: database.traits.words,
  })),
  canary: client,
  usualSettings: settings,
});
