import { buildStartSolution, type Solutions } from '../../../core/recipes/troubles/solution.ts';

/** The model repairs of the challenges of `ovn-pacemaker`. */
export const pacemakerSolutions: Solutions = {
  'pacemaker-stopped': buildStartSolution('Pacemaker', 'systemctl start pacemaker'),
  'no-fencing-device': [
    {
      on: 'leader',
      why: 'With fencing on, Pacemaker promotes no backup until it has fenced the lost node, and it has no device for that. This lab has no power switch, so turn fencing off. In production, configure a device instead.',
      run: 'pcs property set stonith-enabled=false',
    },
  ],
  'address-pinned': [
    {
      on: 'leader',
      why: 'The promoted server has to run where the address runs, and two location constraints ban the address from both backups. `pcs constraint --full` shows their IDs.',
      run: 'pcs constraint delete location-VirtualIP-$follower--INFINITY location-VirtualIP-$other--INFINITY',
    },
  ],
  'address-disabled': [
    {
      on: 'leader',
      why: 'Clients connect to the virtual address, and its target role is Stopped. That is stored in the CIB, so Pacemaker would remove an address that you added by hand.',
      run: 'pcs resource enable VirtualIP',
    },
  ],
  'fence-device-incomplete': [
    {
      on: 'leader',
      why: 'Pacemaker only uses a device for the nodes in its pcmk_host_list. It could not fence $leader, and so would never promote a backup in its place.',
      run: 'pcs stonith update power-switch pcmk_host_list=$leader,$follower,$other',
    },
  ],
};
