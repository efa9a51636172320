export const demoTexts: Readonly<Record<string, string>> = {
  'The same day in the web UI: {0}': '웹 UI에서 보기: {0}',
  '1/4 Evidence: what the agent saw, and the cause that it names. Space waits.':
    '1/4 근거: 에이전트가 본 것과 지목한 원인입니다. Space를 누르면 기다립니다.',
  '2/4 Rehearsal: a twin of the cluster ran with the plan and without it.':
    '2/4 리허설: 클러스터의 트윈에서 계획을 적용한 경우와 아닌 경우를 비교했습니다.',
  '3/4 Approval: the policy asks a person. Press a to answer it yourself.':
    '3/4 승인: 정책에 따라 사람에게 묻습니다. 직접 답하려면 a를 누르세요.',
  '4/4 Verification: the agent measures the effect, and undoes what harms.':
    '4/4 검증: 에이전트가 효과를 측정하고, 해로우면 되돌립니다.',
  '4/4 Verification: what was expected, beside what was measured.': '4/4 검증: 예상과 실제 측정값입니다.',
  'More replicas cost money, so a person decides.': '레플리카를 늘리면 비용이 들므로 사람이 결정합니다.',
  'With ordinary automation': '일반 자동화',
  'with probes, an autoscaler and threshold rules {0}': '프로브, 오토스케일러, 임계값 규칙만 쓰면 {0}',
  'replica time': '추가 레플리카',
  '{0} added; with that automation {1}': '{0}, 위 자동화로는 {1}',
};
