import { describe } from 'vitest';
import { daemonCases, serverCases } from './ovn-advice-cases.ts';
import { adviceSuite } from './ovn-advice.ts';
import { expireCertificate, ovnRaft } from './ovn-layouts.ts';

const layout = ovnRaft('tcp');

describe('with TCP', () =>
  adviceSuite({
    recipe: 'ovn-raft',
    settings: { electionTimer: 3000 },
    end: 'hv',
    cases: [...serverCases(layout), ...daemonCases(layout)],
  }));

describe('with TLS', () =>
  adviceSuite({
    recipe: 'ovn-raft',
    settings: { transport: 'ssl', electionTimer: 3000 },
    end: 'hv',
    cases: [
      {
        title: "the leader's certificate expired",
        strike: (lab) => expireCertificate(lab, lab.leader),
        code: 'client/refused',
        says: /renew-certificate.*\n.*CERT_HAS_EXPIRED/,
        stops: true,
      },
      {
        title: "a follower's certificate expired",
        strike: (lab) => expireCertificate(lab, lab.followers[0]),
        code: 'client/refused',
        says: /renew-certificate.*\n.*CERT_HAS_EXPIRED/,
      },
    ],
  }));
