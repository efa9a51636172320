import { useStdin, useStdout } from 'ink';
import { useEffect, useEffectEvent, useLayoutEffect } from 'react';
import { mouseReport } from '../view-model/mouse.ts';

/** Turns on xterm's button reports in the SGR encoding. Ink's `useInput` drops them, so they are taken from stdin. */
export function useMouse(isOn: boolean, onReports: (reports: readonly string[]) => void): void {
  const { stdin } = useStdin();
  const { stdout } = useStdout();
  const onData = useEffectEvent((chunk: Buffer | string) =>
    onReports(
      String(chunk)
        .split('\x1b')
        .slice(1)
        .filter((part) => mouseReport.test(part)),
    ),
  );

  // A layout effect is undone at once on exit, so the shell never receives a report.
  useLayoutEffect(() => {
    if (!isOn) return undefined;
    stdout.write('\x1b[?1000h\x1b[?1006h');
    return () => void stdout.write('\x1b[?1006l\x1b[?1000l');
  }, [isOn, stdout]);

  useEffect(() => {
    if (!isOn) return undefined;
    stdin.on('data', onData);
    return () => void stdin.off('data', onData);
  }, [isOn, stdin]);
}
