import type { RecipeData } from '../../recipes/data.ts';
import { scriptedData } from '../../recipes/scripted-data.ts';

/** Saves and loads all databases of the primary with `pg-data` of the image. @param clients the database for a dump that names none */
export const postgresData = (database: string, clients: string): RecipeData =>
  scriptedData({
    database,
    save: 'pg-data save "$file"',
    check: `pg-data check "$file" ${clients}`,
    load: `pg-data load "$file" ${clients}`,
  });
