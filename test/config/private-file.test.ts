import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { writePrivateFile } from '../../config/private-file.ts';

test('an export is private, also if it replaces a file that others could read', () => {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-export-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [fresh, replaced] = [join(folder, 'fresh'), join(folder, 'replaced')];
  writeFileSync(replaced, 'an earlier, longer export');
  chmodSync(replaced, 0o644);
  for (const path of [fresh, replaced]) {
    writePrivateFile(path, 'log lines');
    expect([statSync(path).mode & 0o777, readFileSync(path, 'utf8')]).toEqual([0o600, 'log lines']);
  }
});
