import { describe } from 'vitest';
import { testContract } from '../engine/contract.ts';
import { testLinks } from '../engine/link-contract.ts';
import { machines } from '../engine/subjects.ts';

describe('engine contract on virtual machines', () => testContract(machines));
describe('links between virtual machines', () => testLinks(machines));
