const namedMax = 5;

/** The first few distinct names, and how many more there are: `a, b, c, d, e, +2`. */
export function formatFirstNames(names: readonly (string | number)[]): string {
  const all = [...new Set(names)];
  return [...all.slice(0, namedMax), ...(all.length > namedMax ? [`+${all.length - namedMax}`] : [])].join(', ');
}
