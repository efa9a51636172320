import { expect, test } from 'vitest';
import { resultOfValue } from '../../model/telemetry/results.ts';

test.each([
  ['0', 'http', 'bad'],
  ['0', 'grpc', 'good'],
  ['0', 'unknown', 'unknown'],
  ['4', 'http', 'missing'],
  ['4', 'grpc', 'bad'],
  ['17', 'grpc', 'unknown'],
  ['5XX', 'unknown', 'bad'],
  ['429', 'http', 'bad'],
  ['451', 'http', 'neither'],
  ['451', 'smtp', 'bad'],
  ['FAILED_PRECONDITION', 'unknown', 'neither'],
  ['Unknown', 'grpc', 'bad'],
  ['unknown', 'unknown', 'unknown'],
  ['no_error', 'unknown', 'good'],
  ['timed-out', 'unknown', 'bad'],
  ['parked', 'unknown', 'unknown'],
] as const)('%s in the protocol %s is %s', (value, protocol, expected) => {
  expect(resultOfValue(value, protocol)).toBe(expected);
});
