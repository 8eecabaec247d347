/** The end-to-end files of `test/e2e/`, and the seconds that each takes on a busy machine. The sample of `npm test` is chosen by these. */
export const browserFiles: Readonly<Record<string, number>> = {
  break: 95,
  deploy: 140,
  drill: 30,
  'first-run': 15,
  input: 55,
  keyboard: 35,
  look: 150,
  lxd: 70,
  openattic: 130,
  pacemaker: 100,
  pages: 45,
  paint: 30,
  terminals: 150,
  walkthrough: 60,
  'walkthrough-file': 20,
};
