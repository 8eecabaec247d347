import { dataFeatures } from '../../../shared/model/data.ts';
import { readResourcePrograms } from '../../engines/nodes/data-workspace.ts';
import type { RecipeData } from '../../core/recipes/data/data.ts';
import { createScriptedData } from '../../core/recipes/data/scripted-data.ts';

/**
 * Describes how `quorate data` saves and loads the databases of the primary. It uses the script `pg-data` of the recipe
 * `patroni`.
 * @param databaseId Quorate's id for the lab's replicated database
 * @param defaultDatabaseName the PostgreSQL database into which a dump is loaded if it names none
 */
export const postgresData = (databaseId: string, defaultDatabaseName: string): RecipeData =>
  createScriptedData({
    database: databaseId,
    accepts: dataFeatures,
    programs: () => readResourcePrograms('recipes', 'patroni', 'data'),
    save: `pg-data save ${defaultDatabaseName} "$file"`,
    check: `pg-data check ${defaultDatabaseName} "$@"`,
    prepare: `pg-data prepare ${defaultDatabaseName}`,
    load: `pg-data load ${defaultDatabaseName}`,
    discard: `pg-data discard ${defaultDatabaseName}`,
  });
