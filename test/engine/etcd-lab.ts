import { afterAll, beforeAll } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { verdictOf } from '../../shared/verdict/verdict.ts';
import { run, seen } from '../endurance/place-suite.ts';
import { buildCli, quorate } from './quorate.ts';
import { inNode, rowCommands } from './recipe-rows.ts';

/** A lab of etcd for the tests of one file, through the command line. The tests deploy it, and it is destroyed after them. */
export function etcdLab(purpose: string) {
  const name = `etcd-${purpose}-${process.pid}`;
  const { write, read } = rowCommands('etcd');
  beforeAll(buildCli, 300_000);
  afterAll(() => quorate('destroy', name, '--yes'), 120_000);
  return {
    name,
    /** Runs a verb with the name of the lab, which must succeed. */
    do: (verb: string, ...words: readonly string[]) => run(...verb.split(' '), name, ...words),
    on: (node: string, line: string) => inNode(name, node, line),
    write: (node: string, row: string) => inNode(name, node, write(row)),
    rows: async (node: string) => (await inNode(name, node, read)).split(/\s+/).map((key) => key.replace('rows/', '')),
    /** Waits for a headline. */
    says: (headline: string) => seen(name, (view) => verdictOf(view, view.at).text === headline),
    healthy: () => seen(name, (view) => verdictOf(view, view.at).healthy),
    /** The names of the voters, as etcd itself lists them. */
    voters: async (node: string) =>
      (await inNode(name, node, "etcdctl member list | awk -F', ' '$6 == \"false\" { print $3 }' | sort")).split('\n'),
  };
}

export const leaderIn = ({ databases }: LabView): string =>
  databases[0]?.replicas.find(({ leads, answers }) => leads === true && answers)?.node ?? 'no leader';
