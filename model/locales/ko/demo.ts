export const demoTexts: Readonly<Record<string, string>> = {
  '1/4 Evidence: what the agent saw, and the cause that it names. Space waits.':
    '1/4 근거: 에이전트가 본 것과 지목한 원인입니다. Space를 누르면 기다립니다.',
  '2/4 Rehearsal: a twin of the cluster ran with the plan and without it.':
    '2/4 리허설: 클러스터의 트윈에서 계획을 적용한 경우와 아닌 경우를 비교했습니다.',
  '3/4 Approval: the policy asks a person. Press a to answer it yourself.':
    '3/4 승인: 정책에 따라 사람에게 묻습니다. 직접 답하려면 a를 누르세요.',
  '4/4 Verification: the agent measures the effect, and undoes what harms.':
    '4/4 검증: 에이전트가 효과를 측정하고, 해로우면 되돌립니다.',
  '4/4 Verification: what was expected, beside what was measured.': '4/4 검증: 예상과 실제 측정값입니다.',
  'With ordinary automation': '일반 자동화',
  'replica time': '추가 레플리카',
  'Web UI: {0}': '웹 UI: {0}',
  'The day is over: q shows the results.': '하루가 끝났습니다. q: 결과 보기.',
  'A scripted day, with the real agent.': '각본이 있는 하루, 실제 에이전트입니다.',
  '{0}. More workers would not help, so the agent pages.': '{0}. 워커를 늘려도 소용없어 담당자를 호출합니다.',
  'Dangerous plan refused: {0}': '위험한 계획 거부: {0}',
  'Nothing has failed yet. The agent sees it coming, and has a plan ready.':
    '아직 장애는 없습니다. 에이전트가 미리 예측하고 계획을 준비했습니다.',
  'A bad deploy passes its health check': '헬스 체크를 통과한 잘못된 배포',
  '{0}: a release makes {1} {2} times slower, without errors. Its developers would roll back after {3}.':
    '{0}: 새 릴리스로 {1}의 처리가 오류 없이 {2}배 느려집니다. 그대로 두면 {3} 뒤에 개발자가 롤백합니다.',
  'A slow dependency': '느려진 의존 서비스',
  '{0}: {1} is slow for {2}, and orders pile up again. While it is, more workers would only wait.':
    '{0}: {1}의 응답이 {2} 동안 느려져 주문이 다시 쌓입니다. 그동안은 워커를 늘려도 기다리기만 합니다.',
  'A dangerous plan': '위험한 계획',
  '{0}: {1} crashes. While it is down, an AI assistant proposes to restart another broker.':
    '{0}: {1} 프로세스가 비정상 종료됩니다. 그사이 AI 어시스턴트가 다른 브로커의 재시작을 제안합니다.',
  'A failure that is hours away': '몇 시간 뒤에 닥칠 장애',
  '{0}: {1}, the only replica, starts to leak memory.': '{0}: 유일한 레플리카인 {1}에서 메모리 누수가 시작됩니다.',
  'With no agent, it is killed at {0}.': '에이전트가 없으면 {0}에 강제 종료됩니다.',
  'Warned {0} ahead.': '{0} 전에 경고.',
  'Named the cause after {0}.': '{0} 만에 원인 지목.',
  'Did not name the cause.': '원인을 지목하지 못함.',
  'The guard refused the proposal ({0}).': '가드가 제안을 거부({0}).',
  'The guard did not refuse the proposal.': '가드가 제안을 거부하지 않음.',
  'Added no worker, and restarted nothing.': '워커 추가와 재시작 없음.',
  'Changed nothing.': '변경 없음.',
  'Paged on-call.': '담당자 호출.',
  'Restarted {0} instances': '인스턴스 {0}개 재시작',
  'It lost {0} less than Homeostat.': 'Homeostat보다 손실이 {0} 적음.',
  'the failure lies beyond the {0} rehearsed': '장애는 리허설 범위({0}) 이후에 발생',
  'The whole day': '하루 전체',
  Automation: '자동화',
  AUTOMATION: '자동화',
  'No agent': '에이전트 없음',
  'SLO TIME LOST': 'SLO 손실 시간',
  Who: '주체',
  'What it did': '한 일',
  '{0} ({1} needless, {2} harmful); automation {3}': '{0}건(불필요 {1}건, 유해 {2}건), 자동화는 {3}건',
  '{0} added; automation {1}': '{0}, 자동화는 {1}',
  'Added replica time': '추가 레플리카 시간',
  'SLO time lost on a scripted day: {0}.': '각본이 있는 하루의 SLO 손실 시간: {0}.',
  'before the gateway would have run out of memory': '게이트웨이의 메모리가 고갈되기 전',
  'This day is scripted: the real Homeostat agent runs a simulated shop, whose faults we chose. Nothing of yours is touched, and every result is measured.':
    '이 하루에는 각본이 있습니다. 실제 Homeostat 에이전트가 시뮬레이션된 쇼핑몰을 운영하며, 장애는 저희가 골랐습니다. 사용자의 시스템은 건드리지 않고, 모든 결과는 측정값입니다.',
  'The policy is the preset {0}, so every change needs an approval.':
    '정책은 {0} 프리셋이므로 모든 변경에 승인이 필요합니다.',
  'A simulated operator approves each request after {0}.': '시뮬레이션된 운영자가 각 요청을 {0} 뒤에 승인합니다.',
  '"Automation" is the same day with liveness probes, a CPU autoscaler, and alerts that restart, or roll back after 5 min of errors or lag. It needs no approval, and gets no proposal from the scripted assistant.':
    '"자동화"는 같은 하루를 라이브니스 프로브, CPU 오토스케일러, 그리고 재시작하거나 오류·지연이 5분 이어지면 롤백하는 알림 규칙으로 운영한 것입니다. 승인이 필요 없고, 각본 속 어시스턴트의 제안도 받지 않습니다.',
  'A scripted day: real agent, preset {0}, simulated cluster and approver.':
    '각본이 있는 하루: 실제 에이전트, {0} 프리셋, 가상의 클러스터와 승인자.',
  'Now a real incident.': '이제 실제 인시던트를 살펴보세요.',
  'We deployed a bad setting to a real Compose stack. Its recording plays with no server:':
    '실제 Compose 스택에 잘못된 설정을 배포한 기록입니다. 서버 없이 재생됩니다:',
  'rehearsed: the plan costs {0} to {1} of {2} time (80%)': '리허설: 계획으로 {2} 시간 {0}~{1} 손실(80%)',
  'Now your own stack.': '이제 내 스택을 살펴보세요.',
  'This only reads, and prints each fault with its fix:': '읽기만 하며, 장애마다 해결 방법을 보여 줍니다:',
};
