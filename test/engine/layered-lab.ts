import { randomUUID } from 'node:crypto';
import { createFolder, fromBase } from '../fakes/layers.ts';
import { inspectWithCli } from './quorate.ts';

/** Creates a layer that no earlier test has built or approved. Its nodes have `name` in the file /opt/name. */
export const createLayer = (name: string, instructions = '', files: Readonly<Record<string, string>> = {}) =>
  createFolder({ Dockerfile: `${fromBase}COPY name id /opt/\n${instructions}`, name, id: randomUUID(), ...files });

/** Lists the folder of each member's layer, or undefined for one with the recipe's image. */
export const listFolders = async (lab: string) =>
  (await inspectWithCli(lab)).nodes
    .filter(({ auxiliary }) => auxiliary === undefined)
    .map(({ layer }) => layer?.folder);
