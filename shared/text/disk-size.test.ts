import { expect, test } from 'vitest';
import { formatDiskSize, sumDiskBytes } from './disk-size.ts';

test('formats disk space with at most three digits', () => {
  expect([0, 900_000, 9_960_000, 212_400_000, 999_600_000, 21_400_000_000].map(formatDiskSize)).toEqual([
    '0.0 MB',
    '0.9 MB',
    '10 MB',
    '212 MB',
    '1.0 GB',
    '21 GB',
  ]);
});

test('gives no total if a part is unknown', () => {
  expect(formatDiskSize(sumDiskBytes([{ bytes: 1e6 }, { bytes: 2e6 }]))).toBe('3.0 MB');
  expect(formatDiskSize(sumDiskBytes([{ bytes: null }, { bytes: 2e6 }]))).toBe('size unknown');
});
