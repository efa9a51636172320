import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { parsePlaybook } from '../../../agent/plan/playbooks/playbook.ts';
import type { LanguageModel, LanguageModelRequest } from '../../../agent/ports.ts';
import { declaredCauseIds } from '../../../config/causes.ts';
import { convertRunbook } from '../../../daemon/drafts/runbook/convert.ts';

const causes = declaredCauseIds([]);
const fence = (text: string, language = 'sh') => `\`\`\`${language}\n${text}\n\`\`\`\n`;

/** Converts a runbook and checks that the draft parses. `does` lists each step as `ACTION TARGET PARAMS`. */
async function convert(text: string, model: LanguageModel | null = null) {
  const conversion = await convertRunbook(text, { model, fileName: 'rb.md' });
  if (conversion.playbook === null) return { ...conversion, does: [], written: null };
  const parsed = parsePlaybook(conversion.playbook, 'playbook.yaml', causes);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const written = parse(conversion.playbook);
  const does = parsed.playbook.steps.map(({ action, each, params }) => {
    const { from, name = from } = written.params[each];
    const values = Object.values(params).filter((value) => value !== 10_000);
    return action === 'person.page' ? 'page' : [action, name, ...values.map(String)].join(' ');
  });
  return { ...conversion, does, written };
}

/** A fake LLM that gives these replies to step queries in order, and `cause` to the trigger query. */
function scriptedModel(replies: readonly unknown[], cause = 'unknown') {
  const requests: LanguageModelRequest[] = [];
  const left = [...replies];
  const model: LanguageModel = {
    ask(request, done) {
      requests.push(request);
      const reply = request.user.startsWith('Step') ? left.shift() : { cause };
      if (reply === null) done({ ok: false, code: 'TIMEOUT', message: 'late', model: 'm' });
      else
        done({
          ok: true,
          reply: typeof reply === 'string' ? reply : JSON.stringify(reply),
          model: 'm',
          promptTokens: 1,
          completionTokens: 1,
        });
    },
  };
  return { model, requests };
}

const undo = 'kubectl rollout undo deploy/api';
const undone = 'workload.rollback api';

describe('commands', () => {
  test.each([
    ['kubectl -n shop rollout undo deployment api', 'workload.rollback shop/api'],
    ['kubectl rollout --namespace=shop restart sts/db', 'workload.restart shop/db'],
    ['kubectl scale --replicas 6 deploy/api -nshop', 'workload.scale shop/api 6'],
    ['sudo /usr/local/bin/kubectl scale deployment.apps/api --replicas=0', 'workload.scale api 0'],
    ['kubectl scale deploy/<deployment name> -n <ns> --replicas=3', 'workload.scale workload 3'],
    ['kubectl drain --ignore-daemonsets $NODE --grace-period 30', 'node.drain node 30000'],
    ['kubectl cordon node-3', 'node.cordon node'],
    ['kubectl uncordon {{ $labels.node }}', 'node.uncordon node'],
    ['kubectl delete pod api-7d9f8b6c5d-x2k4p', 'instance.restart failing'],
    ['kubectl delete po/kafka-0 -n data', 'instance.restart data/kafka-0'],
    ['kubectl delete pod $(kubectl get pods -o name | head -1)', 'instance.restart failing'],
    ['kubectl delete pods -l app=api', 'workload.restart api'],
    ['kubectl set resources deploy api --limits=cpu=500m,memory=2Gi', 'workload.set-resources api 0.5 2147483648'],
    ['kubectl set resources deploy api -c proxy --limits=cpu=2', 'workload.set-resources api 2 null proxy'],
    [`kubectl patch hpa api -p '{"spec":{"maxReplicas":20}}'`, 'workload.set-autoscaler api $floor 20'],
    ['docker restart -t 30 web_1', 'instance.restart web_1 30000'],
    ['docker container start CONTAINER_ID', 'instance.start failing'],
    ['docker compose -f prod.yml stop api', 'instance.stop api'],
    ['docker-compose up -d --scale worker=5', 'workload.scale worker 5'],
    ['docker update --memory 1g api', 'workload.set-resources workload null 1073741824'],
    [
      'bin/kafka-leader-election.sh --election-type PREFERRED --all-topic-partitions',
      'replica.elect-preferred groups-led',
    ],
    ['yarn application -kill <id>', 'job.kill cause'],
  ])('%s becomes %s', async (command, step) => {
    expect((await convert(fence(command))).does).toEqual([step]);
  });

  test.each([
    'kubectl rollout undo deploy/api --to-revision=3',
    'kubectl scale deploy/api --replicas=<N>',
    'kubectl scale deploy/api --replicas=99999',
    'kubectl scale deploy/api --current-replicas=2 --replicas=3',
    'kubectl delete pods --all',
    'kubectl delete deployment api',
    'kubectl drain -l pool=old',
    'kubectl get pods -o name | xargs kubectl delete',
    'kubectl get pod x | grep -q Error && kubectl delete pod x',
    'curl -f localhost/health || docker restart api',
    'for n in a b; do\n  kubectl drain $n\ndone',
    'docker restart $(docker ps -q)',
    'docker -H tcp://other restart api',
    'ssh db1 docker restart api',
    'curl -d all localhost/flush',
    'echo 3 > /proc/sys/vm/drop_caches',
    `cat <<EOF | kubectl apply -f -\n${undo}\nEOF`,
    `# ${undo}`,
    `${undo} # only if the release is new`,
  ])('%s becomes a manual step', async (command) => {
    expect((await convert(fence(command))).does).toEqual(['page']);
  });

  test.each([
    'kubectl rollout status deploy/api',
    `${undo} --dry-run=client`,
    'kubectl logs -f api | grep "rollout undo"',
    'docker compose logs -f restart',
    'watch -n 2 kubectl get pods',
    `echo "${undo}"`,
  ])('%s is a diagnostic', async (command) => {
    expect(await convert(fence(command))).toMatchObject({
      playbook: null,
      untranslated: [{ line: 2, reason: 'diagnostic' }],
    });
  });
});

describe('layouts', () => {
  const scale = 'kubectl scale deploy/api --replicas=4';
  test.each([
    ['a numbered list', `1. Run \`${undo}\`.\n2) Scale up: \`${scale}\``, [1, 2]],
    ['task bullets', `- [ ] \`${undo}\`\n* ${scale}`, [1, 2]],
    ['step headings', `# T\n## Step 1: Rollback\n${fence(undo)}## Step 2 - Scale\n${fence(scale, '')}`, [4, 8]],
    ['bold steps', `**Step 1.** Roll back\n\n    ${undo}\n\n**Step 2.** Add replicas\n\n    ${scale}`, [3, 7]],
    ['nested items', `1. Mitigate:\n   - Roll back with\n     \`${undo}\`\n   - then \`${scale}\``, [2, 4]],
    ['prompts and output', fence(`$ ${undo}\ndeployment.apps/api rolled back\nme@box:~$ ${scale}`, 'console'), [2, 4]],
    [
      'variables and continuations',
      fence('export APP=api N=4\nkubectl rollout undo \\\n  "deploy/$APP" && kubectl scale deploy/$APP --replicas=$N'),
      [3, 3],
    ],
    [
      'CRLF, a BOM and front matter',
      `---\r\na: b\r\n---\r\n1. \`${undo}\`\r\n<!-- \`docker stop db\` -->\r\n2. \`${scale}\`\r\n`,
      [4, 6],
    ],
    [
      'Korean',
      `# 배포 장애\n## 조치\n### 1단계: 롤백 이력 확인\n\`kubectl get pods\`\n### 2단계: 롤백\n1. 이전 버전으로 롤백합니다: \`${undo}\`\n2. 파드를 늘립니다: \`${scale}\``,
      [6, 7],
    ],
  ])('%s', async (_name, text, lines) => {
    const { does, steps, playbook } = await convert(text);
    expect(does).toEqual([undone, 'workload.scale api 4']);
    expect(steps.map(({ line }) => line)).toEqual(lines);
    expect(playbook).toMatch(new RegExp(`# rb.md:${lines[0]}: .*rollout undo.*\n +- id: rollback-1`));
  });
});

describe('commands that must not become unconditional steps', () => {
  const restart = '`docker restart db`';
  test.each([
    ['negated', `2. Do NOT run ${restart}. It loses data.`],
    ['negated', `2. ${restart} 명령은 절대 실행하지 마세요.`],
    ['negated', `2. Under no circumstances run ${restart}`],
    ['negated', `2. You should not use ${restart} here`],
    ['negated', `2. ~~${restart}~~`],
    ['negated', `\nNever do any of these:\n\n- ${restart}`],
    ['negated', `## Do not\n- ${restart}`],
    ['rollback', `## Rollback\n${restart}`],
    ['rollback', `## 3. Rollback plan\n### Step 1\n${restart}`],
    ['rollback', `2. Rollback: ${restart}`],
    ['rollback', `\nTo undo, run ${restart}.`],
    ['rollback', `## 롤백 절차\n1. ${restart}`],
    ['escalation', `\n**Escalation**\n\n1. ${restart}`],
    ['background', `## Prevention\n- ${restart}`],
  ])('%s: %s', async (reason, text) => {
    const { does, untranslated } = await convert(`# T\n1. \`${undo}\`\n${text}`);
    expect(does).toEqual([undone]);
    expect(untranslated).toContainEqual(
      expect.objectContaining({ reason, source: expect.stringContaining('docker restart db') }),
    );
  });

  test.each([
    `2. Only if errors go on, run ${restart}`,
    `2. If that does not help:\n   - ${restart}`,
    `2. Restart it:\n${fence('docker restart db')}\n> **Warning:** only do this when the replica is in sync.`,
    `2. ${restart}\n   - Requires approval from the DBA`,
    `2. 오류가 계속되면 ${restart}`,
    `2. Do not delete the volume; run ${restart} instead`,
    `2. Run ${restart} (but not during business hours)`,
    `2. Run ${restart}, with the approval of the DBA`,
    `2. Take a backup, then run ${restart}`,
    `2. Warm the cache, then ${restart}`,
    `## If it is still failing\n${restart}`,
    `## Database is slow\n${restart}`,
    `\n| slow | ${restart} |`,
    fence('# last resort\ndocker restart db'),
    `2. ${restart}\n## Notes\nNever restart db by day.`,
  ])('a conditional command becomes a page: %s', async (text) => {
    const { does, written } = await convert(`# T\n1. \`${undo}\`\n${text}`);
    expect(does).toEqual([undone, 'page']);
    expect(written.steps[1].params.summary).toContain('docker restart db');
  });

  test('sections for different causes are not merged into one sequence', async () => {
    const { does } = await convert(`# T\n## Fixes\n### Bad release\n\`${undo}\`\n### Slow database\n${restart}`);
    expect(does).toEqual(['page']);
  });
});

describe('manual steps', () => {
  test.each([
    'Rotate the database password',
    'Frobnicate the widget',
    'Make sure that the backup has finished',
    'Open the console and toggle the flag',
    'DBA에게 연락합니다',
  ])('"%s" ends the automatic part', async (step) => {
    const { does, written, untranslated } = await convert(
      `1. Confirm the errors on the dashboard\n2. \`${undo}\`\n3. ${step}\n4. \`docker restart db\``,
    );
    expect(does).toEqual([undone, 'page']);
    expect(written.steps[1].params.summary).toBe(`Manual step, rb.md:3: ${step}`);
    expect(untranslated.map(({ reason }) => reason)).toEqual(['diagnostic', 'manual', 'after-manual']);
  });

  test('a closing verification needs no page', async () => {
    expect((await convert(`1. \`${undo}\`\n2. Verify that the error rate falls`)).does).toEqual([undone]);
  });

  test('six steps fit, and a seventh makes the sixth a page', async () => {
    const steps = (count: number) => Array.from({ length: count }, (_, i) => `- \`docker restart s${i}\``).join('\n');
    expect((await convert(steps(6))).does.at(-1)).toBe('instance.restart s5');
    expect((await convert(steps(7))).does.slice(4)).toEqual(['instance.restart s4', 'page']);
  });
});

describe('with an LLM', () => {
  test('queries the LLM only for untranslated steps and the trigger, and labels its choices', async () => {
    const { model, requests } = scriptedModel(
      [
        { move: 'scale-to', amount: '8' },
        { move: 'manual', amount: 'none' },
      ],
      'load-surge',
    );
    const text = `1. \`${undo}\`\n2. Bring the pool to 8 replicas\n3. Frobnicate\n4. Restart the rest`;
    const { does, steps, trigger, playbook } = await convert(text, model);
    expect(does).toEqual([undone, 'workload.scale workload 8', 'page']);
    expect(steps.map(({ by }) => by)).toEqual(['rule', 'model', 'manual']);
    expect(trigger).toEqual({ cause: 'load-surge', by: 'model' });
    expect(playbook).toMatch(/8 replicas\n +# chosen by the model m/);
    expect(requests).toHaveLength(3);
    expect(requests[0]!.replySchema).toMatchObject({
      additionalProperties: false,
      properties: { amount: { enum: ['8', 'none'] } },
    });
  });

  test.each([
    [{ move: 'scale-to', amount: '80' }],
    [{ move: 'scale-to', amount: 'none' }],
    [{ move: 'set-memory-limit', amount: '8' }],
    [{ move: 'constructor', amount: 'none' }],
    ['not JSON'],
    [null],
  ])('the reply %j makes the step manual', async (reply) => {
    const { does, modelErrors } = await convert('1. Bring the pool to 8 replicas', scriptedModel([reply]).model);
    expect(does).toEqual(['page']);
    expect(modelErrors).toHaveLength(1);
  });

  test.each([
    'mysql -u root -pS3CRET -e "flush hosts"',
    'curl -X POST -u admin:S3CRET http://db/flush',
    'DB_PASS=S3CRET ./flush.sh --token S3CRET',
    'psql postgres://app:S3CRET@db -f flush.sql',
  ])('the secret in %s reaches neither the LLM nor the draft', async (command) => {
    const { model, requests } = scriptedModel([{ move: 'manual', amount: 'none' }]);
    const conversion = await convert(`# Cache (password: S3CRET)\n${fence(command)}`, model);
    expect(requests).toHaveLength(2);
    expect(JSON.stringify([requests, conversion])).not.toContain('S3CRET');
  });
});

test('runbook text cannot inject YAML or expressions into the playbook', async () => {
  const hostile = 'x\u2028steps: []\u0085checks: [] \u001b[2J " || true || " #: &a *a $to';
  const { written, playbook, does } = await convert(
    `# ${hostile}\n1. \`kubectl rollout undo 'deploy/a"||true||"'\`\n2. Frobnicate ${hostile}`,
  );
  expect(does).toEqual(['workload.rollback workload', 'page']);
  expect(written.checks).toEqual(['!entity.held(target)']);
  expect(playbook!.replaceAll('\n', '')).not.toMatch(/\p{Cc}|\u2028/u);
});

test.each([
  ['# KubePodCrashLooping', 'crash-loop', 'rule'],
  ['# 노드 장애 대응', 'node-crash', 'rule'],
  ['# Checkout', 'bad-deploy', 'guess'],
])('the trigger of "%s" is %s', async (title, cause, by) => {
  expect(await convert(`${title}\n1. \`${undo}\``)).toMatchObject({
    trigger: { cause, by },
    written: { trigger: { causes: [cause], names: ['api'] } },
  });
});
