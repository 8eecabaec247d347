import { declareWarnings, type WarningCodes } from '../../../shared/model/warning-codes.ts';

/** The warnings of LXD and Incus. */
export const lxdWarnings: WarningCodes = {
  ...declareWarnings(['effect', 'layout', 'informational', 'standing'], {
    'database/one-domain': 'So many voters are in one failure domain that the cluster cannot lose it.',
  }),
  ...declareWarnings(['cause'], {
    'database/api-silent': 'The API responds on no member, although the database has a leader.',
    'node/api-silent': 'The API hangs on one member, although the database has a leader.',
    'database/leftover': 'The database has a server that is not a member of the cluster.',
    'member/clock': 'The clock of a member differs from that of the leader by more than 5 seconds.',
    'member/no-link': 'A follower cannot reach another one, which only an election would show.',
    'member/pending': 'A node has begun to join, but has not finished.',
  }),
};
