import { maxSeed } from '../../../../shared/model/experiment.ts';
import { linkLimits, partitionShapes } from '../../../../shared/model/link.ts';
import { fileKeys, nodeSteps, plainSteps, stepKeys, units } from './file-keys.ts';
import { scheduleLimits } from './schedule.ts';

/** Path of the schema in this project. Experiments refer to it in `# yaml-language-server: $schema=…`. */
export const experimentSchemaPath = 'resources/experiment.schema.json';

const amount = (factors: object, description: string) => ({
  description,
  type: 'string',
  pattern: `^\\d+(\\.\\d+)? ?(${Object.keys(factors).join('|')})$`,
});
const node = { $ref: '#/$defs/node' };
const nodes = { type: 'array', items: node };

/** JSON Schema (draft 2020-12) for experiments, so that editors can complete and check them. @param actions of all recipes */
export function experimentSchema(actions: readonly string[]): object {
  const first: Readonly<Record<string, object>> = {
    wait: amount(units.time, 'Lets the clients write for this time, e.g. `5s`.'),
    partition: {
      description: 'A shape, or the sides. Members that are not named form one more side.',
      anyOf: [{ enum: partitionShapes }, { type: 'array', items: { anyOf: [node, nodes] } }, { type: 'string' }],
    },
    link: { description: 'Two nodes, or `all`.', anyOf: [{ const: 'all' }, { ...nodes, minItems: 2, maxItems: 2 }] },
    do: { description: 'An action of the recipe.', enum: [...new Set(actions)].toSorted() },
    ...Object.fromEntries(Object.keys(nodeSteps).map((key) => [key, node])),
  };
  const others: Readonly<Record<string, object>> = {
    on: node,
    as: { description: 'A name by which later steps mean this node.', type: 'string' },
    with: { description: 'The settings of the action.', type: 'object' },
    network: { description: 'Only in this network, e.g. `mgmt`.', type: 'string' },
    delay: amount(units.time, 'In each direction, e.g. `50ms`.'),
    jitter: amount(units.time, 'How much the delay varies, e.g. `10ms`.'),
    loss: { description: 'Percentage of the packets to drop.', type: ['number', 'string'], minimum: 0, maximum: 100 },
    rate: amount(units.rate, 'E.g. `1mbit`.'),
    cut: { description: 'Drops all packets.', type: 'boolean' },
    port: { description: 'Only this TCP or UDP port.', type: 'integer', minimum: 1, maximum: linkLimits.port },
    oneWay: { description: 'Only from the first node to the second.', type: 'boolean' },
  };
  const steps = Object.entries(stepKeys).map(([key, more]) => ({
    type: 'object',
    properties: { [key]: first[key], ...Object.fromEntries(more.map((one) => [one, others[one]])) },
    required: [key],
    additionalProperties: false,
  }));
  const words = Object.entries(plainSteps).map(([word, description]) => ({ const: word, description }));
  return {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    title: 'Quorate experiment',
    description: 'A schedule of faults for a lab of Quorate. File name: *.experiment.yaml',
    type: 'object',
    properties: {
      experiment: { description: fileKeys.experiment, type: 'string' },
      description: { description: fileKeys.description, type: 'string' },
      steps: {
        description: fileKeys.steps,
        type: 'array',
        minItems: 1,
        maxItems: scheduleLimits.steps,
        items: { anyOf: [...words, ...steps] },
      },
      seed: { description: fileKeys.seed, type: 'integer', minimum: 0, maximum: maxSeed },
      faults: { description: fileKeys.faults, type: 'integer', minimum: 1, maximum: scheduleLimits.faults.most },
    },
    required: ['experiment'],
    oneOf: [{ required: ['steps'] }, { required: ['seed'] }],
    dependentRequired: { faults: ['seed'] },
    additionalProperties: false,
    $defs: {
      node: {
        description: 'The name of a node, `leader`, `follower`, or the `as` of an earlier step.',
        type: 'string',
        examples: ['leader', 'follower', 'node-1'],
      },
    },
  };
}
