import type { DatabaseInfo } from '../../../shared/model/database.ts';
import type { RecipeFile } from './format/recipe-file.ts';

/**
 * Builds the variables that tell steps the client port of each database, e.g. `myStorePort` for `my-store`. A setting
 * with the same name takes precedence, because released recipes may have one.
 * @param observed the databases of the lab's view. One that is missing there has the port that the recipe declares
 */
export function buildPortVariables(
  { databases, settings }: Pick<RecipeFile, 'databases' | 'settings'>,
  observed: readonly Pick<DatabaseInfo, 'id' | 'ports'>[] = [],
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    databases.flatMap(({ id, ports }) => {
      const name = `${id.replaceAll(/-+(.?)/g, (_, letter: string) => letter.toUpperCase())}Port`;
      const port = observed.find((one) => one.id === id)?.ports?.clients ?? ports?.clients ?? null;
      return port === null || settings.some(({ key }) => key === name) ? [] : [[name, String(port)]];
    }),
  );
}
