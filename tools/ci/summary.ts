export interface FileResult {
  readonly file: string;
  readonly wallMs: number;
  readonly cpuMs: number;
  readonly passed: number;
  /** A skipped test is among them. */
  readonly failures: readonly string[];
  /** The tests that ran again, each with its first error. */
  readonly retries: readonly string[];
}

const slowestCount = 15;

/** One failure stands for what no test reports: an unhandled error, a time limit, or a run without tests. */
export function countTests(results: readonly FileResult[], exitCode: number): [passed: number, failed: number] {
  const passed = results.reduce((sum, result) => sum + result.passed, 0);
  const failed = results.flatMap(({ failures }) => failures).length;
  return [passed, failed === 0 && (exitCode !== 0 || passed === 0) ? 1 : failed];
}

export function summaryLines(results: readonly FileResult[]): string[] {
  const seconds = (ms: number) => `${Math.round(ms / 1000)} s`.padStart(7);
  const slowest = (time: 'wallMs' | 'cpuMs') =>
    results
      .toSorted((a, b) => b[time] - a[time])
      .slice(0, slowestCount)
      .map((result) => `${seconds(result[time])}  ${result.file}`);
  const each = (list: 'retries' | 'failures') =>
    results.flatMap((result) => result[list].map((text) => `  ${result.file}: ${text}`));
  return Object.entries({
    'slowest files:': slowest('wallMs'),
    'most CPU time in the test process:': slowest('cpuMs'),
    'retried:': each('retries'),
    'failed or skipped:': each('failures'),
  }).flatMap(([title, lines]) => (lines.length > 0 ? [title, ...lines] : []));
}
