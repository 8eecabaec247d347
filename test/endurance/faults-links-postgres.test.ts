import { expect } from 'vitest';
import { summaryOf } from '../../shared/verdict/summary.ts';
import { between } from './hunt/link-changes.ts';
import { linkFaultSuite, type LinkedLab } from './link-fault-suite.ts';

const postgres = { recipe: 'postgres', database: 'postgres' };
const split = { headline: /is split/, warnings: ['database/split', 'link/cut'] };
const sql = (lab: LinkedLab, node: string, statement: string) => lab.sh(node, `timeout 5 psql -XAtc '${statement}'`);

linkFaultSuite({
  ...postgres,
  cases: {
    'the idle primary is isolated, and a promotion leaves it alone': async (lab) => {
      const {
        leader,
        followers: [heir],
      } = lab;
      const startedAt = await sql(lab, leader, 'SELECT pg_postmaster_start_time()');
      await between(lab, [leader], lab.followers);
      await lab.shows({ headline: /^Clients cannot write/ });
      await lab.writesOn([leader]);
      expect(await lab.does('promote', heir)).toContain(`${leader} is beyond the cut and still a primary`);
      await lab.shows(split);
      await sql(lab, leader, 'CREATE TABLE old_side ()');
      await sql(lab, heir, 'CREATE TABLE new_side ()');
      await expect(lab.does('rejoin', leader, { force: true })).rejects.toThrow('their link is cut');
      expect(await sql(lab, leader, 'SELECT pg_postmaster_start_time()')).toBe(startedAt);
      await lab.heal();
      await expect(lab.does('rejoin', leader)).rejects.toThrow('Data would be lost');
      await lab.does('rejoin', leader, { force: true });
      await sql(lab, leader, 'TABLE new_side');
    },
    'a standby is isolated, and is not promoted': async (lab) => {
      const {
        leader,
        followers: [far, near],
      } = lab;
      await between(lab, [far], [leader, near]);
      const view = await lab.shows({ headline: /^Can lose only/ });
      expect(summaryOf(view).expendable).toEqual([far]);
      await expect(lab.does('promote', far)).rejects.toThrow('is cut off');
      await lab.survives(far, true);
    },
    'only the port is cut, so a promotion stops the primary': async (lab) => {
      await between(lab, [lab.leader], lab.followers, { port: 5432 });
      await lab.shows({ headline: /^Clients cannot write/ });
      await lab.does('promote', lab.followers[0]);
      await expect(sql(lab, lab.leader, 'SELECT 1')).rejects.toThrow('connection');
      expect(await lab.checks.canWrite(lab.followers, 30_000)).toBe(true);
    },
    'all links have a delay of 700 ms': async (lab) => {
      const all = [lab.leader, ...lab.followers];
      await lab.link(all, all, { delayMs: 700, loss: 0 });
      await sql(lab, lab.leader, 'CREATE TABLE slow ()');
      for (let round = 0; round < 3; round++) await lab.shows({ headline: /^Can lose only/, warnings: ['link/slow'] });
    },
  },
});

linkFaultSuite({
  ...postgres,
  settings: { synchronous: true },
  cases: {
    'a synchronous primary acknowledges nothing in a split': async (lab) => {
      const {
        leader,
        followers: [heir],
      } = lab;
      await between(lab, [leader], lab.followers);
      await lab.shows({ headline: /^Clients cannot write/ });
      await lab.does('promote', heir);
      const view = await lab.shows(split);
      expect(summaryOf(view).detail).toBe(
        `${heir} takes writes; ${leader} acknowledges no write, but still answers reads`,
      );
      await expect(sql(lab, leader, 'CREATE TABLE old_side ()')).rejects.toThrow();
      await sql(lab, heir, 'CREATE TABLE new_side ()');
    },
    'a standby that has missed a synchronous commit is neither proposed nor promoted': async (lab) => {
      const {
        leader,
        followers: [behind, ahead],
      } = lab;
      await between(lab, [behind], [leader, ahead]);
      await sql(lab, leader, 'CREATE TABLE kept ()');
      await lab.act(leader, 'kill');
      const codes = ['database/no-active', 'link/cut', 'node/away'];
      const { warnings } = await lab.shows({ headline: /no primary/, warnings: codes });
      expect(warnings.find(({ code }) => code === codes[0])?.remedies).toEqual([
        { do: 'action', action: 'promote', node: ahead },
      ]);
      await expect(lab.does('promote', behind)).rejects.toThrow('Data would be lost');
      await lab.does('promote', ahead);
      await sql(lab, ahead, 'TABLE kept');
    },
  },
});
