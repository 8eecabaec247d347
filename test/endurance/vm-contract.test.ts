import { describe } from 'vitest';
import { testContract } from './contract.ts';
import { machines } from './subjects.ts';

describe('engine contract on virtual machines', () => testContract(machines));
