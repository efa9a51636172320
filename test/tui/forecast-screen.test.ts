import { expect, test } from 'vitest';
import { currentRoute } from '../../tui/view-model/ui-state.ts';
import { exhaustionForecasts, predictionIncident } from '../views/exhaustion-records.ts';
import { createTestView, pressKeys, recordedUiSnapshot, screenText, withRecords } from './fixture.ts';

const recorded = recordedUiSnapshot();
const [leak, volume, full] = exhaustionForecasts(recorded.nowMs);
const snapshot = withRecords(recorded, [leak, volume, full, ...predictionIncident(leak, 'INC-0009')]);

test('what breaks next matches its golden file, with a full disk and with weeks left', async () => {
  const screens = [
    [{ columns: 80, rows: 24 }, ['3']],
    [{ columns: 140, rows: 32 }, ['3', 'G']],
  ] as const;
  const texts = screens.map(([size, keys]) => {
    const view = createTestView(size);
    return screenText(snapshot, pressKeys(keys, snapshot, view), view);
  });
  await expect(`${texts.join('\n\n')}\n`).toMatchFileSnapshot('golden/what-breaks-next.txt');
});

test('Enter opens the incident of a row', () => {
  const ui = pressKeys(['3', 'G', 'k', 'enter'], snapshot, createTestView());
  expect(currentRoute(ui)).toEqual({ screen: 'incident', id: 'INC-0009' });
});
