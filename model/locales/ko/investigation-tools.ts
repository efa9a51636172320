export const investigationToolTexts = {
  'The model answers: {0}': '모델의 답변: {0}',
  'The files in a ConfigMap, as numbered lines without comments': 'ConfigMap의 파일을 주석 없이 줄 번호와 함께 표시',
  'Searches logs over a period, previous runs too: when each kind of line began and ended':
    '이전 실행을 포함해 기간 내 로그를 검색하고, 줄의 종류별 시작과 끝 시각을 표시',
  'Image, command, redacted variables, limits and mounts of a container':
    '컨테이너의 이미지, 명령, 비밀 값을 가린 변수, 한도, 마운트',
  'What an entity calls, directly or not, and what calls it, with their health':
    '엔터티가 직간접으로 호출하는 대상과 호출자, 그리고 각각의 상태',
  'Names of the metrics in Prometheus': 'Prometheus의 지표 이름',
  'Evaluates a query in Prometheus over a period; a bare metric name shows its labels':
    'Prometheus에서 기간 쿼리를 실행. 지표 이름만 쓰면 레이블을 표시',
  'Lines of the file': '파일의 줄',
  'Found in the logs': '로그 검색 결과',
  'Container settings': '컨테이너 설정',
  'Calls and callers': '호출 대상과 호출자',
  'Metric names': '지표 이름',
  'Query result': '쿼리 결과',
  'No such ConfigMap has a file; the tool objects lists those of a namespace.':
    '파일이 있는 해당 ConfigMap이 없습니다. objects 도구로 네임스페이스의 목록을 볼 수 있습니다.',
  'Nothing matches in the last {0} min.': '최근 {0}분 동안 일치하는 항목이 없습니다.',
  'No dependency is declared, traced or named in its settings; it may still have some.':
    '선언, 트레이스, 설정에서 찾은 의존 대상이 없습니다. 실제로는 있을 수 있습니다.',
  'This tool needs a token with the scope inspect. Add it to the token in tokens.json, in the state directory.':
    '이 도구에는 inspect 범위의 토큰이 필요합니다. 상태 디렉터리의 tokens.json에서 토큰에 추가하세요.',
  'Which query? The tool metrics lists the names.': '쿼리를 지정하세요. metrics 도구로 이름을 볼 수 있습니다.',
  'The query cannot be confined to a namespace that you may read; use the tool series.':
    '읽기 권한이 있는 네임스페이스로 쿼리를 제한할 수 없습니다. series 도구를 사용하세요.',
  'only this namespace': '이 네임스페이스만',
  'Recent logs of an entity, similar lines counted; search shows each match':
    '엔터티의 최근 로그. 비슷한 줄은 묶어서 세고, 검색하면 일치하는 줄을 모두 표시',
  'Lists objects such as Deployments, Services, ConfigMaps and pods':
    'Deployment, Service, ConfigMap, 파드 등의 오브젝트 목록',
  'One object: its events, redacted spec and status': '오브젝트 하나의 이벤트, 비밀 값을 가린 명세, 상태',
  '{0} (newest of {1} similar; oldest: {2})': '{0} (비슷한 {1}줄 중 최신, 가장 오래된 줄: {2})',
  'Which entity? Name one; the tool inventory lists them.':
    '엔터티를 지정하세요. inventory 도구로 목록을 볼 수 있습니다.',
  'Which object? Name it as KIND/NAMESPACE/NAME; the tool objects lists them.':
    '오브젝트를 KIND/NAMESPACE/NAME 형식으로 지정하세요. objects 도구로 목록을 볼 수 있습니다.',
  'Not read: {0}': '읽지 못함: {0}',
  'More was found than is shown; narrow the call.': '표시하지 못한 결과가 있습니다. 조회 범위를 좁히세요.',
  'None of {0} results matches; call again without search.':
    '결과 {0}개 중 일치하는 것이 없습니다. 검색어 없이 다시 조회하세요.',
  'The agent has no inventory of the cluster yet.': '아직 클러스터 인벤토리가 없습니다.',
  'The agent sees nothing in namespace {0}; the tool inventory lists what it sees.':
    '{0} 네임스페이스에서 관측된 것이 없습니다. inventory 도구로 관측 대상을 볼 수 있습니다.',
  'No such object exists; the tool objects lists those of a namespace.':
    '해당 오브젝트가 없습니다. objects 도구로 네임스페이스의 오브젝트를 볼 수 있습니다.',
  'No configured integration has objects; use the tools inventory and engine.':
    '오브젝트를 제공하는 연동이 없습니다. inventory와 engine 도구를 사용하세요.',
  'None was seen in {0} min. The agent records only while it runs.':
    '{0}분 동안 관측된 것이 없습니다. 에이전트는 실행 중일 때만 기록합니다.',
  'No metric of this entity was collected in {0} min; try its members from the tool inventory.':
    '{0}분 동안 수집된 이 엔터티의 메트릭이 없습니다. inventory 도구에 나오는 구성원을 조회하세요.',
  'It has not started, or has written no log line; try the tool events.':
    '아직 시작하지 않았거나 로그를 남기지 않았습니다. events 도구를 사용하세요.',
  'No logs are collected for this entity; try its members from the tool inventory.':
    '이 엔터티의 로그는 수집되지 않습니다. inventory 도구에 나오는 구성원을 조회하세요.',
  'Its engine answered, and has nothing to report.': '엔진이 응답했으나 보고할 내용이 없습니다.',
  'No integration answers queries about this entity.': '이 엔터티를 조회할 수 있는 연동이 없습니다.',
  'No traces of such calls were received.': '해당 호출의 트레이스를 받지 못했습니다.',
  'No runbooks are configured.': '설정된 런북이 없습니다.',
  'No runbook has these words.': '이 단어가 들어 있는 런북이 없습니다.',
  'The agent tracks these, and has none on record for this call.':
    '에이전트가 추적하는 항목이지만 이 조회에 해당하는 기록은 없습니다.',
  'optional; see docs/guides/language-model.md': '선택 사항. docs/guides/language-model.md 참고',
  'the model chooses repairs, and is sent names, measurements, and redacted logs and settings':
    '모델이 복구 방법을 선택하며, 이름과 측정값, 비밀 값을 가린 로그와 설정이 모델에 전송됨',
  'raise llm.ask.perQuestion or llm.ask.perDay, or propose the change yourself':
    'llm.ask.perQuestion 또는 llm.ask.perDay를 늘리거나 변경을 직접 제안하세요',
  'the model must read an object before it patches it': '모델은 오브젝트를 읽은 뒤에만 패치할 수 있습니다',
  'the patch would write the label of a redacted value': '패치에 가려진 값의 표시가 들어 있습니다',
};
