import { dataFeatures } from '../../../shared/model/data.ts';
import { readResourcePrograms } from '../../engines/nodes/data-workspace.ts';
import type { RecipeData } from '../../core/recipes/data/data.ts';
import { scriptedData } from '../../core/recipes/data/scripted-data.ts';

/**
 * Describes how `quorate` saves and loads the databases of the primary. It uses the script `pg-data` of the recipe
 * `patroni`.
 * @param database the ID of the lab's replicated database
 * @param clientDatabase the database into which a dump is loaded if it names none
 */
export const postgresData = (database: string, clientDatabase: string): RecipeData =>
  scriptedData({
    database,
    accepts: dataFeatures,
    programs: () => readResourcePrograms('recipes', 'patroni', 'data'),
    save: `pg-data save ${clientDatabase} "$file"`,
    check: `pg-data check ${clientDatabase} "$@"`,
    prepare: `pg-data prepare ${clientDatabase}`,
    load: `pg-data load ${clientDatabase}`,
    discard: `pg-data discard ${clientDatabase}`,
  });
