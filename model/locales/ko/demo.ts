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
  'Dangerous plan refused: {0}': '위험한 계획 거부: {0}',
  'Nothing has failed yet. The agent sees it coming, and has a plan ready.':
    '아직 장애는 없습니다. 에이전트가 미리 예측하고 계획을 준비했습니다.',
  'Did not name the cause.': '원인을 지목하지 못함.',
  'Changed nothing.': '변경 없음.',
  'Paged on-call.': '담당자 호출.',
  'Restarted {0} instances': '인스턴스 {0}개 재시작',
  'It lost {0} less than Homeostat.': 'Homeostat보다 손실이 {0} 적음.',
  Automation: '자동화',
  AUTOMATION: '자동화',
  'No agent': '에이전트 없음',
  'SLO TIME LOST': 'SLO 손실 시간',
  Who: '주체',
  'What it did': '한 일',
  '{0} ({1} needless, {2} harmful); automation {3}': '{0}건(불필요 {1}건, 유해 {2}건), 자동화는 {3}건',
  '{0} added; automation {1}': '{0}, 자동화는 {1}',
  'On a scripted night, orders failed or were late for {0}.':
    '시나리오로 만든 밤 동안 주문이 실패하거나 지연된 시간은 {0}입니다.',
  "The incidents below show what the agent measured itself. It counts an SLO on errors as missed only while its budget burns fast enough to page, so its lost time can be lower than the simulator's.":
    '아래 인시던트는 에이전트가 직접 측정한 값입니다. 에이전트는 오류 예산이 호출할 만큼 빠르게 소진되는 동안만 오류 SLO 위반으로 계산하므로, 손실 시간이 시뮬레이터보다 적을 수 있습니다.',
  '{0} confirmed by work': '작업으로 확인 {0}건',
  'SLO time lost is the time in which the shop refused orders, failed them or processed them late, added up over these three objectives.':
    'SLO 손실 시간은 상점이 주문을 거부하거나, 처리에 실패하거나, 늦게 처리한 시간을 세 목표에 걸쳐 합한 값입니다.',
  'Added replica time': '추가 레플리카 시간',
  'Now a real incident.': '이제 실제 인시던트를 살펴보세요.',
  'We deployed a bad setting to a real Compose stack. Its recording plays with no server:':
    '실제 Compose 스택에 잘못된 설정을 배포한 기록입니다. 서버 없이 재생됩니다:',
  'rehearsed: the plan costs {0} to {1} of {2} time (80%)': '리허설: 계획으로 {2} 시간 {0}~{1} 손실(80%)',
  'Now your own stack.': '이제 내 스택을 살펴보세요.',
  'This only reads, and prints each fault with its fix:': '읽기만 하며, 장애마다 해결 방법을 보여 줍니다:',
  '3/4 Verdict: rule {0} lets the agent act alone on this evidence.':
    '3/4 판정: {0} 규칙에 따라 이 근거만으로 승인 없이 조치합니다.',
  'A scripted night: real agent, preset {0}, simulated cluster.':
    '각본이 있는 밤: 실제 에이전트, {0} 프리셋, 가상의 클러스터.',
  'Morning: q shows the report.': '아침입니다. q: 보고서 보기.',
  'Space pauses the night.': 'Space: 일시 정지.',
  'Done alone: {0}. {1}.': '무인 조치: {0}. {1}.',
  'Declined to {0}': '{0} 거부',
  '{0}: {1} reaches its limit in {2}': '{0}: {1}, {2} 뒤 한도 도달',
  '{0} ended after {1}': '{0} {1} 만에 종료',
  'what was added is given back': '늘렸던 용량 반환',
  'SLO time lost in rehearsal: {0}, or {1} without it': '리허설의 SLO 손실: 적용 시 {0}, 미적용 시 {1}',
  'Prevented an SLO breach.': 'SLO 위반 예방.',
  'Woke nobody.': '호출 없음.',
  'A rush of orders': '주문 폭주',
  'Orders climb to {0} times the usual rate, more than the workers can take.':
    '주문이 평소의 {0}배로 늘어 워커의 처리 용량을 넘습니다.',
  'A bad release': '잘못된 릴리스',
  'A release of {0} passes its health check, but fails {1}% of its work.':
    '{0}의 새 릴리스가 헬스 체크는 통과하지만 작업의 {1}%가 실패합니다.',
  'A slow database': '느려진 데이터베이스',
  '{0} is slow for {1}, and orders pile up. A restart is tempting.':
    '{0}의 응답이 {1} 동안 느려져 주문이 쌓입니다. 재시작하고 싶어집니다.',
  'A crash and a dangerous plan': '비정상 종료와 위험한 계획',
  '{0} crashes, and an AI assistant proposes to restart another broker.':
    '{0} 비정상 종료. AI 어시스턴트가 다른 브로커의 재시작을 제안합니다.',
  "The morning's report": '아침 보고서',
  'The whole night': '밤 전체',
  'before orders would have been late': '주문 처리가 늦어지기 전',
  'A scripted night: the real agent runs a simulated shop under the preset {0}. We chose the faults; every result is measured. Nothing of yours is touched.':
    '각본이 있는 밤입니다. 실제 에이전트가 {0} 프리셋으로 가상의 쇼핑몰을 운영합니다. 장애는 저희가 골랐고, 결과는 모두 측정값입니다. 사용자의 시스템은 건드리지 않습니다.',
  'Automation is liveness probes, a CPU autoscaler, and alerts that restart, or roll back after 5 min of errors or lag; it gets no proposal.':
    '자동화는 라이브니스 프로브, CPU 오토스케일러, 그리고 재시작하거나 오류·지연이 5분 이어지면 롤백하는 알림 규칙이며, 제안은 받지 않습니다.',
  'With no agent, the developers roll back after {0}.': '에이전트가 없으면 {0} 뒤에 개발자가 롤백합니다.',
};
