import { describe } from 'vitest';
import { testContract } from '../engine/contract.ts';
import { testLinks } from '../engine/link-contract.ts';
import { vmEngineSource } from '../engine/subjects.ts';

describe('engine contract on virtual machines', () => testContract(vmEngineSource));
describe('links between virtual machines', () => testLinks(vmEngineSource));
