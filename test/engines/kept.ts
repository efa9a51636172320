import type { Kept } from '../../agent/ports.ts';

/** What an integration keeps, as it comes back from a file. */
export function keptInMemory(): Kept {
  let text = 'null';
  return {
    read: () => JSON.parse(text),
    write(value) {
      text = JSON.stringify(value);
    },
  };
}
