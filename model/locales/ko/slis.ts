/** Counted work, and what it says of a plan. */
export const sliTexts = {
  'Left out by the budget for SLIs, unless `slis` lists them: {0}':
    'SLI 한도 때문에 제외되었습니다. `slis`에 적으면 읽습니다: {0}',
  'No series tells good work from bad for {0}. Check `metric`, and give `label` or `failures`.':
    '{0}의 정상 작업과 실패 작업을 구분하는 시계열이 없습니다. `metric`을 확인하고 `label` 또는 `failures`를 지정하세요.',
  'watched counters': '감시하는 카운터',
  'The budget for counters of {0} leaves out: {1}': '{0}의 카운터 한도 때문에 제외됨: {1}',
  'the counter {0} has started to grow, from {1} to {2} a minute':
    '카운터 {0}이(가) 증가하기 시작했습니다: 분당 {1}에서 {2}',
  '{0} of {1} requests good': '요청 {1}건 중 {0}건 정상',
  '{0} and about {1} waiting': '{0}, 약 {1}건 대기 중',
  '{0} of {1} jobs good': '작업 {1}건 중 {0}건 정상',
  '{0} of {1} probes good': '프로브 {1}건 중 {0}건 정상',
  'before: {0}; after: {1} of {2}': '이전: {0}; 이후: {2}건 중 {1}건',
  'the counter {0} has stopped': '카운터 {0}이(가) 멈춤',
  'the counter {0} has started': '카운터 {0}이(가) 증가하기 시작함',
  '{0} shows no fault, but no good work is counted': '{0}에 장애는 없지만 정상 작업이 집계되지 않음',
  'work fails at {0}': '{0}에서 작업 실패',
  'work has stalled at {0}': '{0}에서 작업 정체',
  'work is late at {0}': '{0}에서 작업 지연',
  'the work is worse since this plan: {0}': '이 계획 이후 작업이 악화됨: {0}',
  'the work has not recovered: {0}': '작업이 복구되지 않음: {0}',
  'verified by readiness; no count shows that work was repaired':
    '준비 상태로만 검증됨. 작업 복구를 보여 주는 집계는 없음',
  'the agent’s own repair {0} had helped, and may be unrelated: {1}':
    '에이전트 자신의 복구 {0}은(는) 효과가 있었고 무관할 수 있음: {1}',
  'the first suspect is the agent’s own action {0}: {1}': '가장 유력한 원인은 에이전트 자신의 조치 {0}: {1}',
  'its work fails or has stalled': '작업이 실패하거나 정체됨',
  'new log template: {0}': '새 로그 템플릿: {0}',
  'a new log template': '새 로그 템플릿',
  'no difference': '차이 없음',
  'the work is better': '작업이 개선됨',
  'it behaves differently; no harm was found': '동작이 달라졌으나 피해는 발견되지 않음',
  'the work is worse': '작업이 악화됨',
  'too little work was counted to tell': '집계된 작업이 너무 적어 판단할 수 없음',
  '    check: {0}': '    점검: {0}',
  '{0} logs no known fault of a data store': '{0}의 로그에 알려진 데이터 저장소 장애가 없음',
  '{0} logs a fault of a data store: {1}': '{0}의 로그에 데이터 저장소 장애가 있음: {1}',
  '{0} may be part of a rotation of credentials': '{0}은(는) 자격 증명 교체의 일부일 수 있음',
  'work waits for {0}, which uses hardly any CPU': '{0}에 작업이 밀려 있지만 CPU를 거의 쓰지 않음',
  '{0} may turn work away on purpose': '{0}은(는) 의도적으로 작업을 거부하는 설정일 수 있음',
  'Replaced containers have lost the files that they wrote outside volumes':
    '교체된 컨테이너가 볼륨 밖에 쓴 파일은 사라짐',
  'Any work in progress there was interrupted': '진행 중이던 작업이 있었다면 중단됨',
  'not measured (no scrape, or several processes answer in turn)':
    '측정되지 않음 (스크레이프가 없거나 여러 프로세스가 번갈아 응답함)',
  'a line that it logged {0} times a minute has stopped': '분당 {0}번 기록하던 로그 줄이 멈춤',
  'a line that it logged {0} times a minute has partly given way to errors':
    '분당 {0}번 기록하던 로그 줄의 일부가 오류로 바뀜',
  'requests that it answered {0} times a minute have stopped': '분당 {0}번 응답하던 요청이 멈춤',
  'its {0} requests a minute to {1} have stopped': '{1}에 보내던 분당 {0}건의 요청이 멈춤',
  'it has stopped using CPU and network': 'CPU와 네트워크 사용이 멈춤',
  '{0}, while {1} still gets work': '{0}. {1}에는 작업이 계속 들어옴',
  '{0}, while work is due': '{0}. 처리할 작업은 남아 있음',
  '{0}; whether it still gets work is not known': '{0}. 작업이 계속 들어오는지는 알 수 없음',
  'it has stopped logging {0} lines a minute, while the other replicas go on':
    '분당 {0}줄씩 기록하던 로그가 멈췄지만 다른 레플리카는 계속 기록함',
  'They are running; a scan does not measure their work.': '모두 실행 중이지만 스캔은 작업을 측정하지 않습니다.',
  '{0} is running; its work is not measured{1}.': '{0}은(는) 실행 중이지만 작업은 측정되지 않습니다{1}.',
  'its output has stopped or dropped': '출력이 멈추거나 줄어듦',
  '{0}: running; its work is not measured.': '{0}: 실행 중이지만 작업은 측정되지 않습니다.',
  '{0}: running; their work is not measured.': '{0}: 실행 중이지만 작업은 측정되지 않습니다.',
};
