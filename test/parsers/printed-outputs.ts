import fc from 'fast-check';

/**
 * A generated case for a parser's property test: a program's output (`text`), and the fields that the parser must
 * extract from it (`facts`).
 */
export interface GeneratedOutput {
  readonly text: string;
  readonly facts: object;
}

const id = fc.stringMatching(/^[0-9a-f]{4}$/);
const port = fc.integer({ min: 1, max: 65_535 });
const address = fc.tuple(fc.constantFrom('tcp', 'ssl'), fc.ipV4(), port).map((parts) => parts.join(':'));

/** Generates output of `ovn-appctl cluster/status`, in the format of `raft_unixctl_status` (ovsdb/raft.c). */
export const clusterStatus: fc.Arbitrary<GeneratedOutput> = fc
  .record({
    servers: fc.uniqueArray(fc.record({ id, address, index: fc.nat(), age: fc.option(fc.nat()) }), {
      minLength: 1,
      maxLength: 9,
      selector: (one) => one.id,
    }),
    role: fc.constantFrom('leader', 'follower', 'candidate'),
    term: fc.nat(),
    connections: fc.array(fc.tuple(fc.constantFrom('->', '<-', '(->', '(<-'), id), { maxLength: 8 }),
  })
  .map(({ servers, role, term, connections }) => {
    const [self] = servers;
    const tokens = connections.map(([arrow, of]) => `${arrow}${of}${arrow.startsWith('(') ? ')' : ''}`);
    const text = [
      self?.id,
      'Name: OVN_Northbound',
      `Server ID: ${self?.id} (${self?.id}0000-1111-4222-8333-444455556666)`,
      `Address: ${self?.address}`,
      'Status: cluster member',
      `Role: ${role}`,
      `Term: ${term}`,
      'Leader: unknown',
      '',
      `Connections: ${tokens.join(' ')}`,
      'Servers:',
      ...servers.map(({ id: of, address: at, index, age }) => {
        const last = age === null ? '' : ` last msg ${age} ms ago`;
        return `    ${of} (${of} at ${at})${of === self?.id ? ' (self)' : ''} next_index=${index + 1} match_index=${index}${last}`;
      }),
      '',
    ].join('\n');
    const listed = servers.map(({ id: of, address: at, index, age }) => ({
      id: of,
      address: at,
      matchIndex: index,
      lastMessageAgeMs: age,
    }));
    return {
      text,
      facts: { serverId: self?.id, address: self?.address, role, term, connections: tokens, servers: listed },
    };
  });

/** Generates names without line breaks and other characters that XML does not preserve in attributes. */
const name = fc
  .string({ unit: 'grapheme', minLength: 1, maxLength: 20 })
  .filter((text) => !/[^\S ]|[\p{Cc}\ufffe\uffff]/u.test(text));
const escapeXml = (text: string) =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');

/**
 * Generates output of `crm_mon --output-as=xml`, with only the elements that Quorate parses (xml/api/crm_mon-2.25.rng).
 */
export const crmMon: fc.Arbitrary<GeneratedOutput> = fc
  .record({
    nodes: fc.uniqueArray(name, { minLength: 1, maxLength: 5 }),
    quorate: fc.boolean(),
    resource: name,
    reason: name,
  })
  .map(({ nodes, quorate, resource, reason }) => {
    const [dc = ''] = nodes.map(escapeXml);
    const text = `<?xml version="1.0"?>
<pacemaker-result>
  <summary><current_dc present="true" name="${dc}" with_quorum="${quorate}"/></summary>
  <nodes>${nodes.map((one, index) => `<node name="${escapeXml(one)}" id="${index}" online="true" is_dc="${index === 0}"/>`).join('')}</nodes>
  <resources><resource id="${escapeXml(resource)}" role="Started" managed="true"><node name="${dc}"/></resource></resources>
  <failures><failure node="${dc}" exitreason="${escapeXml(reason)}"/></failures>
</pacemaker-result>
`;
    const listed = nodes.map((one, index) => ({ name: one, id: String(index), online: true, isDc: index === 0 }));
    const instances = [{ id: resource, role: 'Started', managed: true, nodes: [nodes[0]] }];
    return {
      text,
      facts: {
        dc: nodes[0],
        hasQuorum: quorate,
        nodes: listed,
        instances,
        failedActions: [{ node: nodes[0], reason }],
      },
    };
  });

const quoteCsvCell = (text: string) => (/[",]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text);

/** Generates the CSV output of HAProxy's `show stat`, with some of its columns in any order after the first two. */
export const showStat: fc.Arbitrary<GeneratedOutput> = fc
  .record({
    servers: fc.uniqueArray(fc.record({ name, check: name, sessions: fc.nat() }), {
      minLength: 1,
      maxLength: 5,
      selector: (one) => one.name,
    }),
    columns: fc.shuffledSubarray(['status', 'last_chk', 'scur'], { minLength: 3 }),
  })
  .map(({ servers, columns }) => {
    const row = (of: string, values: Readonly<Record<string, string>>) =>
      ['nb', quoteCsvCell(of), ...columns.map((column) => quoteCsvCell(values[column] ?? ''))].join(',');
    const lines = servers.map(({ name: of, check, sessions }) =>
      row(of, { status: 'UP', last_chk: check, scur: String(sessions) }),
    );
    const text = [`# pxname,svname,${columns.join(',')}`, ...lines, row('BACKEND', { status: 'UP' }), ''].join('\n');
    const facts = [
      {
        name: 'nb',
        status: 'UP',
        servers: servers.map((one) => ({ name: one.name, isUp: true, sessionCount: one.sessions })),
      },
    ];
    return { text, facts };
  });
