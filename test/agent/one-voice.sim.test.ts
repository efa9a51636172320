import { describe, expect, test } from 'vitest';
import { describeIncidentForPage } from '../../agent/execute/page-details.ts';
import { repliesOf } from '../../agent/knowledge/model-advice.ts';
import type { ModelWords } from '../../agent/knowledge/model-answer.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { approvalCardOf } from '../../views/approval-card/approval-card.ts';
import { incidentAccountOf } from '../../views/incident-account.ts';
import { overviewOf } from '../../views/overview.ts';
import { situationSourcesOf } from '../../views/situation/sources.ts';
import { statusText } from '../../views/status-text.ts';
import { Night, presetPolicy } from '../fixtures/task-stack/night.ts';
import { screensOf, sentBy } from '../fixtures/task-stack/screens.ts';
import { startWithModel } from './plan/model/fixture.ts';
import { breakApi, never, restartOf } from './plan/moves-fixture.ts';

const [autonomous, asking] = [presetPolicy('autonomous@2'), presetPolicy('ask@2')];

function withModel(replies: Parameters<typeof startWithModel>[0]): Night {
  let night!: Night;
  startWithModel(replies, { policy: asking }, {}, (all) => {
    night = new Night(all);
    return night.watched;
  });
  return night;
}

const messagesOf = ({ watched }: Night) => [...sentBy(watched, 'page'), ...sentBy(watched, 'notice')];
const causesIn = (text = '') => text.split('\n').filter((line) => line.startsWith('Cause: '));

/** The agent as a reader sees it who gets these words of the model. */
function readWith({ watched }: Night, words: Partial<ModelWords>) {
  const modelWordsOf = () => ({ cause: 'The tax service hangs.', fix: null, risk: null, evidence: [], ...words });
  const api = { ...screensOf(watched).agent, modelWordsOf };
  const sources = situationSourcesOf(api);
  return {
    api,
    status: statusText(overviewOf(api), { nowMs: sources.nowMs, width: Infinity }),
    account: incidentAccountOf(sources, [...sources.knowledge.incidents.values()].at(-1)!),
  };
}

describe('the title of a page does not blame a deploy that its repair leaves alone', () => {
  test.each([
    ['nothing was deployed', false],
    ['a harmless deploy came first', true],
  ])('%s', (_, deploys) => {
    const night = withModel([{ choices: ['restart tax'], culprit: 'tax' }]);
    if (deploys) night.stack.deploy('api', 'v2');
    breakApi(night.run(20).watched, restartOf('tax-1'));
    const [page, ...others] = messagesOf(night.run(150));
    expect(page?.text).toContain('Repair: Restart tax-1');
    expect(page?.title).toBe('INC-0001: Requests fail at nginx; the model blames tax');
    expect(causesIn(page?.text)).toEqual(['Cause: the model says (unverified): tax is at fault']);
    expect(page?.text).not.toMatch(/deploy|not known/);
    expect(others).toEqual([]);
  });
});

describe('a rollback that counted work has confirmed is not blamed for a new fault', () => {
  test.each([
    ['the fault comes 15 min later', 900],
    ['the fault comes 17 s after the confirmation', 80],
  ])('%s', (_, afterS) => {
    const night = new Night({ policy: autonomous });
    night.stack.deploy('api', 'failing');
    for (let waitedS = 0; waitedS < 400 && night.watched.actions.length === 0; waitedS += 1) night.run(1);
    expect(night.run(afterS).watched.summary().outcomes).toEqual(['succeeded']);
    breakApi(night.watched, never);
    const [page] = sentBy(night.run(200).watched, 'page');
    expect(page?.title).toContain('Requests fail');
    expect(`${page?.title}\n${page?.text}`).not.toContain('deploy of api went wrong');
  });
});

test('if the model blames an outside service, nothing blames the deploy or advises its undo', () => {
  const night = withModel([{ choices: ['hand-over'], risk: 'The old release cannot read the new schema.' }]);
  night.stack.deploy('api', 'v2');
  breakApi(night.run(20).watched, never);
  const [page] = sentBy(night.run(150).watched, 'page');
  expect(page?.title).toBe('INC-0001: Requests fail at nginx');
  expect(page?.text).not.toMatch(/deploy|undo|roll ?back|not known/i);
  expect(page?.text).toContain('Danger: the model warns');

  const words = { cause: 'The "tax" vendor is down.', fix: 'Call the vendor.', risk: 'Do not go back.' };
  const { status, account } = readWith(night, words);
  expect(account).toEqual({
    title: 'Requests fail at nginx',
    cause: `the model says (unverified): "The 'tax' vendor is down."`,
    causeBy: 'model',
    next: 'the model suggests (unverified): "Call the vendor."',
  });
  for (const text of [account.title, account.cause, account.next!, words.risk]) expect(status).toContain(text);
  expect(status).not.toMatch(/went wrong|change undo/);
});

test("an approver reads the model's cause and the risk that it has named", () => {
  const night = withModel([{ choices: ['restart tax'], culprit: 'tax', risk: 'A restart loses the carts.' }]);
  breakApi(night.watched, restartOf('tax-1'));
  const [page] = sentBy(night.run(150).watched, 'page');
  const { api } = readWith(night, { risk: 'A restart loses the carts.' });
  const rows = Object.fromEntries(approvalCardOf(api, page!.decisionId!)!.rows.map(({ key, lines }) => [key, lines]));
  expect(rows.why).toEqual(['the model says (unverified): "The tax service hangs."']);
  expect(rows.warning).toContain('the model warns (unverified): "A restart loses the carts."');
});

test('a cause that comes after the page is sent once, however often the model repeats it', () => {
  const isPaged = () => sentBy(night.watched, 'page').length > 0;
  const night: Night = withModel([() => (isPaged() ? { choices: ['wait'], culprit: 'tax' } : null)]);
  breakApi(night.watched, never);
  const [page, ...notices] = messagesOf(night.run(1_200));
  // While the model does not answer, the rules offer a repair of their own.
  const [notice, ...others] = notices.filter(({ title }) => title.includes('the model blames'));
  expect(repliesOf(night.watched.shell.agent.knowledge, 'INC-0001').length).toBeGreaterThan(1);
  expect(page?.title).toBe('INC-0001: Requests fail at nginx');
  expect(causesIn(page?.text)).toEqual(['Cause: not known yet']);
  expect(notice?.title).toBe('The model has explained INC-0001; Requests fail at nginx; the model blames tax');
  expect(others).toEqual([]);
});

test('another culprit, and a repair that needs approval, are news after a page', () => {
  const night = withModel([
    ...Array.from({ length: 2 }, () => ({ choices: ['wait'], culprit: 'db' })),
    { choices: ['restart tax'], culprit: 'tax' },
  ]);
  breakApi(night.watched, restartOf('tax-1'));
  const [page, notice, ...others] = messagesOf(night.run(420));
  expect(page?.title).toContain('the model blames db');
  expect(notice?.title).toBe('A repair for INC-0001 awaits approval; Requests fail at nginx; the model blames tax');
  expect(notice?.text).toMatch(/tax is at fault.*homeostat approve INC-0001/s);
  expect(others).toEqual([]);
});

test('a page fits the screen of a phone, and keeps the last line of the log', () => {
  const night = new Night({ policy: asking });
  for (let line = 1; line <= 5; line += 1) {
    night.logs.set('db-1', `INFO checkpoint ${line} ${'wrote a buffer, '.repeat(11)}`);
    night.run(5);
  }
  night.exit('db-1');
  const { agent } = night.run(150).watched.shell;
  const [incident] = agent.knowledge.incidents.values();
  const text = renderForDisplay(describeIncidentForPage(agent, incident!, night.watched.kernel.nowMs(), { next: [] }));
  expect(text.join('\n').length).toBeLessThan(1_000);
  expect(text.at(-1)).toContain('checkpoint 5');
});
