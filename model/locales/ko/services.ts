export const serviceTexts: Readonly<Record<string, string>> = {
  '{0} sessions or requests wait inside {1}, such as for a lock':
    '{1} 안에서 세션 또는 요청 {0}개가 잠금 등을 기다리고 있습니다',
  '{0} fails {1} % of its work, usually {2} %': '{0}의 작업 중 {1} %가 실패합니다(평소 {2} %)',
  '{0} % of the calls from {1} to {2} fail, usually {3} %':
    '{1}에서 {2}(으)로 가는 호출의 {0} %가 실패합니다(평소 {3} %)',
  '{0} waits {1} ms for {2}, usually {3} ms; the time is not seen inside {4}, so check the network and proxies on the way':
    '{0}이(가) {2}의 응답을 {1} ms 기다립니다(평소 {3} ms). {4} 내부에서는 이 시간이 측정되지 않으므로 경로상의 네트워크와 프록시를 확인하세요',
  '{0} runs, but has stopped using any CPU, as a frozen process does':
    '{0}이(가) 실행 중이지만 멈춘 프로세스처럼 CPU를 전혀 사용하지 않습니다',
  '{0} takes {1} ms, usually {2} ms': '{0}의 처리 시간이 {1} ms입니다(평소 {2} ms)',
  '{0} finishes {1} a second while work waits, instead of {2}':
    '작업이 대기 중인데 {0}은(는) 초당 {2}건이 아닌 {1}건을 처리합니다',
  'running, but it no longer answers the scrapes of its metrics':
    '실행 중이지만 메트릭 스크레이프에 더 이상 응답하지 않습니다',
  '{0} runs, but its exporter gets no answer': '{0}은(는) 실행 중이지만 익스포터가 응답을 받지 못합니다',
  '* stopped answering': '*이(가) 응답하지 않았습니다',
  'Restart a service that answers neither its callers nor its exporter':
    '호출자와 익스포터 모두에 응답하지 않는 서비스 재시작',
  'every dependency that is known still answers': '알려진 모든 의존 서비스가 계속 응답합니다',
  '{0} keeps falling, so its rate is too high': '{0} 값이 계속 감소하므로 비율이 실제보다 높게 계산됩니다',
  'several processes answer one target; use the multiprocess mode of its client, or scrape each replica':
    '여러 프로세스가 하나의 타깃에 응답합니다. 클라이언트의 멀티프로세스 모드를 쓰거나 레플리카마다 스크레이프하세요',
  'no replica of {0} is serving': '{0}에 서비스 중인 레플리카가 없습니다',
  '{0} is impaired too, and depends on {1}': '{1}에 의존하는 {0}에도 이상이 있습니다',
  '{0} is ready, but its requests have stopped': '{0}은(는) 준비 상태이지만 요청이 끊겼습니다',
  'its callers still have traffic: {0}': '호출하는 쪽에는 여전히 트래픽이 있습니다: {0}',
  'its callers were changed at that time: {0}': '그 시점에 호출하는 쪽이 변경되었습니다: {0}',
  '{0} restarted at that time, so a proxy may hold a stale upstream address and need a reload':
    '그 시점에 {0}이(가) 재시작되어, 프록시가 이전 업스트림 주소를 쓰고 있다면 다시 로드해야 합니다',
  'the other consumers take and finish tasks': '다른 컨슈머는 작업을 가져가 처리하고 있습니다',
  'its consumers have no task in progress': '컨슈머에 진행 중인 작업이 없습니다',
  'these dependencies are normal: {0}': '다음 의존 대상은 정상입니다: {0}',
  '{0} requests or tasks arrive a second, usually {1}': '요청 또는 작업이 초당 {0}건 들어옵니다(평소 {1}건)',
  'its replicas use {0} % of their CPU limit': '레플리카가 CPU 한도의 {0} %를 사용합니다',
  'the latency or blocked sessions of {0}': '{0}의 지연 시간 또는 차단된 세션',
  'whether {0} has tasks in progress (work.active)': '{0}에 진행 중인 작업이 있는지 여부(work.active)',
  'the address at which callers look for {0}, and their error logs': '호출하는 쪽이 사용하는 {0}의 주소와 오류 로그',
  'more replicas would not help against the cause of {0}': '레플리카를 늘려도 {0}의 원인은 해결되지 않습니다',
  '* stopped taking tasks': '*이(가) 작업을 가져가지 않음',
  'Requests stopped reaching *': '*에 요청이 도달하지 않음',
  'Restart consumers that take no tasks, one at a time': '작업을 가져가지 않는 컨슈머를 하나씩 재시작',
  'Add replicas to a service that gets more requests than it can answer':
    '처리할 수 있는 양보다 많은 요청을 받는 서비스에 레플리카 추가',
};
