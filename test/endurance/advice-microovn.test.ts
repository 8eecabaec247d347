import { daemonCases, serverCases } from './ovn-advice-cases.ts';
import { adviceSuite } from './ovn-advice.ts';
import { everywhere, expiredBy, microovn, microovnPki, onLeader, replaceCertificate } from './ovn-layouts.ts';

const localSbctl = `ovn-sbctl --db=unix:${microovn.run}/ovnsb_db.sock --no-leader-only`;
const localNbctl = `ovn-nbctl --db=unix:${microovn.run}/ovnnb_db.sock --no-leader-only`;
/** A server only applies the options of a connection when it opens it. */
const reopen = (options: string) =>
  `${localSbctl} del-connection && sleep 2 && ${localSbctl} set-connection ${options} pssl:6642`;

adviceSuite({
  recipe: 'microovn',
  settings: { electionTimer: 3000 },
  end: 'hv',
  cases: [
    ...serverCases(microovn),
    ...daemonCases(microovn),
    {
      title: 'the Southbound is read-only',
      strike: onLeader(reopen('read-only')),
      code: 'client/refused',
      says: /read_only=false.*\n.*read only mode/,
      stops: true,
    },
    {
      title: 'the Northbound has no connection',
      strike: onLeader(`${localNbctl} del-connection`),
      code: 'client/unreachable',
      says: /set-connection/,
      stops: true,
    },
    {
      title: 'northd has the role of a chassis',
      strike: onLeader(`${reopen('role=ovn-controller')} && sleep 1 && ovn-nbctl ls-add stuck`),
      code: 'northd/not-working',
      says: /the switch stuck is missing there\.\nThe cause is not known\.\n.*permission error/,
      stops: true,
      mend: onLeader(reopen('')),
    },
    {
      title: "the leader's certificate is foreign",
      strike: onLeader(replaceCertificate(`${microovnPki}/ovnnb`)),
      code: 'client/refused',
      says: /reissue ovnnb/,
      stops: true,
    },
    {
      title: "the clients' certificates expired",
      strike: async (lab) => {
        const own = `openssl genpkey -algorithm ec -pkeyopt ec_paramgen_curve:prime256v1 -out /tmp/ca-privkey.pem && ${replaceCertificate('/tmp/ca')} && microovn certificates set-ca --cert /tmp/ca-cert.pem --key /tmp/ca-privkey.pem`;
        await lab.sh(lab.leader, own);
        const key = await lab.sh(lab.leader, 'cat /tmp/ca-privkey.pem');
        const signing = expiredBy(`${microovnPki}/cacert.pem`, '/tmp/authority');
        await everywhere(`echo '${key}' >/tmp/authority && ${replaceCertificate(`${microovnPki}/client`, signing)}`)(
          lab,
        );
      },
      code: 'client/refused',
      says: /reissue client/,
      stops: true,
      // Quorate is content with one client that works.
      mend: everywhere('microovn certificates reissue client'),
    },
  ],
});
