import { dataFeatures } from '../../../shared/model/data.ts';
import { programsIn } from '../../engines/nodes/data-workspace.ts';
import type { RecipeData } from '../../core/recipes/data/data.ts';
import { scriptedData } from '../../core/recipes/data/scripted-data.ts';

/**
 * Saves and loads the databases of the primary with `pg-data`, as the recipe `patroni` does.
 * @param clients the database for a dump that names none
 */
export const postgresData = (database: string, clients: string): RecipeData =>
  scriptedData({
    database,
    accepts: dataFeatures,
    programs: () => programsIn('recipes', 'patroni', 'data'),
    save: `pg-data save ${clients} "$file"`,
    check: `pg-data check ${clients} "$@"`,
    prepare: `pg-data prepare ${clients}`,
    load: `pg-data load ${clients}`,
    discard: `pg-data discard ${clients}`,
  });
