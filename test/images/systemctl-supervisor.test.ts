import { beforeEach, describe, expect, test, vi } from 'vitest';
import { createNodeRoot, runsNodePrograms } from '../fakes/node-root.ts';

let node: ReturnType<typeof createNodeRoot>;
beforeEach(({ skip }) => {
  skip(!runsNodePrograms, 'the programs of nodes need Linux');
  node = createNodeRoot();
});

const show = (property: string) => node.systemctl(`show -P ${property} mine`).stdout.trim();
const exits = (code: number, key = 'ExecStart') => `${key}=/bin/sh -c 'exit ${code}'`;
const killsItself = "ExecStart=/bin/sh -c 'kill -USR1 $$$$'";

test("creates the folders of the node's own tmpfiles.d, and none on this machine", async () => {
  node.write('/etc/tmpfiles.d/mine.conf', 'd /run/mine 0750\n');
  const { ended } = node.supervise('mine', 'Type=oneshot', `ExecStart=/bin/ls ${node.root}/run`);
  expect(await ended).toBe('lock\nmine\nsystemctl\n');
});

describe('a list of exit statuses', () => {
  test.for([
    ['success', ['SuccessExitStatus=TEMPFAIL', exits(75)]],
    ['success', ['SuccessExitStatus=TEMPFAIL', exits(75), 'Type=oneshot']],
    ['success', ['SuccessExitStatus=3 NOTRUNNING', 'SuccessExitStatus=SIGKILL', exits(7)]],
    ['success', ['SuccessExitStatus=CONFIG SIGUSR1', killsItself]],
    ['exit-code', ['SuccessExitStatus=TEMPFAIL SIGUSR1', exits(10)]],
    ['signal', ['SuccessExitStatus=SUCCESS 10', killsItself]],
  ] as const)('gives the result %s with %j', async ([result, lines]) => {
    await node.supervise('mine', ...lines).ended;
    expect(show('Result')).toBe(result);
  });

  test('lets a service start whose condition ends with such a status', async () => {
    const lines = ['SuccessExitStatus=TEMPFAIL', exits(75, 'ExecCondition'), 'ExecStart=echo started'];
    expect(await node.supervise('mine', ...lines).ended).toBe('started\n');
  });

  test.for([
    [1, ['Restart=always', 'RestartPreventExitStatus=CONFIG', exits(78)]],
    [2, ['RestartForceExitStatus=UNAVAILABLE', exits(69)]],
    [2, ['Restart=always', 'RestartPreventExitStatus=78', exits(78, 'ExecStartPre'), exits(0)]],
  ] as const)('allows %i of two starts with %j', async ([count, lines]) => {
    const { ended } = node.supervise('mine', 'ExecStartPre=echo start', 'StartLimitBurst=2', ...lines);
    expect(await ended).toBe('start\n'.repeat(count));
  });
});

describe('the stop commands', () => {
  const reports = ['Stop', 'StopPost'].map(
    (name) => `Exec${name}=echo ${name} $SERVICE_RESULT $EXIT_CODE $EXIT_STATUS`,
  );

  test.for([
    [[exits(0)], 'Stop success exited 0\nStopPost success exited 0'],
    [[exits(3)], 'StopPost exit-code exited 3'],
    [[killsItself], 'StopPost signal killed USR1'],
    [[exits(75), 'SuccessExitStatus=75'], 'Stop success exited 75\nStopPost success exited 75'],
    [['Type=oneshot', exits(0)], 'Stop success exited 0\nStopPost success exited 0'],
    [['Type=oneshot', exits(0), exits(4)], 'StopPost exit-code exited 4'],
    [['Type=oneshot', 'TimeoutStartSec=0.1', 'ExecStart=sleep 120'], 'StopPost timeout killed KILL'],
    [['Type=notify', exits(0)], 'StopPost protocol exited 0'],
    [['Type=forking', exits(1)], 'StopPost exit-code'],
    [[exits(2, 'ExecStartPre'), exits(0)], 'StopPost exit-code'],
    [[exits(1, 'ExecCondition'), exits(0)], 'StopPost exec-condition'],
  ] as const)('learn how a service with %j has ended', async ([lines, output]) => {
    expect(await node.supervise('mine', ...lines, ...reports).ended).toBe(`${output}\n`);
  });

  test.for([
    [[], 'Stop success\nStopPost success killed TERM'],
    [[exits(1, 'ExecStop')], 'Stop success\nStopPost exit-code killed TERM'],
    [['KillSignal=CONT', 'TimeoutStopSec=2'], 'Stop success\nStopPost timeout killed KILL'],
  ] as const)('learn how the stop of a service with %j has gone', async ([lines, output]) => {
    const { stop, ended } = node.supervise('mine', 'ExecStart=sleep 120', ...reports, ...lines);
    await vi.waitFor(() => expect(show('SubState')).toBe('running'), 20_000);
    stop();
    expect(await ended).toBe(`${output}\n`);
  });

  test('do not get the status of the run before a restart', async () => {
    const failsSecondTime = `ExecStartPre=mkdir ${node.root}/once`;
    const lines = [failsSecondTime, exits(3), 'StandardError=null', 'Restart=always', 'StartLimitBurst=2'];
    expect(await node.supervise('mine', ...lines, ...reports).ended).toBe(
      'StopPost exit-code exited 3\nStopPost exit-code\n',
    );
  });
});
