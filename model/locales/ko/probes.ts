/** Probes, and the setup of SLIs. */
export const probeTexts = {
  'No work is counted, so no repair can be confirmed: write an access log to stdout, or add `slis: [{ workload: NAME, probe: { url: URL } }]` to homeostat.yaml.':
    '집계되는 작업이 없어 복구를 확인할 수 없습니다. 액세스 로그를 stdout에 쓰거나 homeostat.yaml에 `slis: [{ workload: NAME, probe: { url: URL } }]`을 추가하세요.',
  'repair the service, or correct the probe under `slis`': '서비스를 복구하거나 `slis`의 프로브를 고치세요',
  '{0} has counted nothing lately': '{0}에서 최근에 집계된 작업이 없습니다',
  'if the service has had work, correct its entry under `slis`':
    '서비스에 작업이 있었다면 `slis`의 해당 항목을 고치세요',
  'Warning about {0}: {1}': '{0}에 대한 경고: {1}',
  '{0}={1} is counted as good work, but usually means a failure. Add it to `bad` under `slis`.':
    '{0}={1}은(는) 정상 작업으로 집계되지만 보통 실패를 뜻합니다. `slis`의 `bad`에 추가하세요.',
  '`{0}` matches no value of the label {1}, which has {2}. Check the pattern under `slis`.':
    '`{0}`이(가) 레이블 {1}의 어떤 값과도 일치하지 않습니다. 현재 값은 {2}입니다. `slis`의 패턴을 확인하세요.',
  'needs `byStatus`, or `failed` with `good` or `all`':
    '`byStatus`가 있거나, `failed`와 함께 `good` 또는 `all`이 있어야 합니다',
  'it counts the calls of a client, such as polls, and not finished work':
    '완료된 작업이 아니라 폴링 같은 클라이언트의 호출을 집계합니다',
  'none for {0}': '{0}에는 없음',
  'write the probes only as comments': '프로브를 주석으로만 기록',
  'do not look for published metrics': '게시된 메트릭을 찾지 않음',
  'name one that does ({0}), or add the probe under `slis` in homeostat.yaml':
    '포트를 게시하는 서비스({0})를 지정하거나 homeostat.yaml의 `slis`에 프로브를 추가하세요',
  'no service named {0} publishes an HTTP port': 'HTTP 포트를 게시하는 {0} 서비스가 없습니다',
  'No HTTP port is published, so nothing is probed.': '게시된 HTTP 포트가 없어 프로브를 보내지 않습니다.',
  'Probes confirm repairs. Send a GET every 2 s to {0}?': '프로브는 복구를 확인합니다. {0}에 2초마다 GET을 보낼까요?',
  '{0} is not probed: {1}.': '{0}에는 프로브를 보내지 않습니다: {1}.',
  'Nothing is scraped: a server has the metrics, or no port is published.':
    '직접 수집하지 않습니다. 서버에 메트릭이 있거나 게시된 포트가 없습니다.',
  'Scraping the published ports is a comment in homeostat.yaml; --scrape looks for their metrics.':
    '게시된 포트의 수집 설정은 homeostat.yaml에 주석으로 있습니다. --scrape로 메트릭을 찾을 수 있습니다.',
  'To have {0} scraped, publish a fixed host port.': '{0}을(를) 수집하려면 고정된 호스트 포트를 게시하세요.',
  '{0} is not scraped, because its container does not hold that port':
    '컨테이너가 해당 포트를 점유하고 있지 않아 {0}을(를) 수집하지 않습니다',
  'start the container, or correct its address in `scrape`': '컨테이너를 시작하거나 `scrape`의 주소를 고치세요',
  '{0}: The container does not hold its host port, so that port was neither probed nor scraped. Start the container, then add the port under `slis` or `scrape`.':
    '{0}: 컨테이너가 호스트 포트를 점유하고 있지 않아 그 포트에는 프로브를 보내지도 수집하지도 않았습니다. 컨테이너를 시작한 뒤 `slis`나 `scrape`에 포트를 추가하세요.',
  'The agent will scrape {0}.': '에이전트가 {0}을(를) 수집합니다.',
  'No published port serves metrics.': '메트릭을 제공하는 게시된 포트가 없습니다.',
  'What counts as work. `enabled: false` switches an entry off. Reference: docs/reference/rules/slis.md':
    '작업으로 집계할 대상입니다. `enabled: false`로 항목을 끕니다. 참고: docs/reference/rules/slis.md',
  '{0} (weak evidence)': '{0} (약한 증거)',
  'is not a plain name': '단순한 이름이 아닙니다',
  'write a name such as jobs_total; a query belongs under `slos`':
    'jobs_total 같은 이름을 쓰세요. 쿼리는 `slos`에 씁니다',
  'is not between 1s and 30s': '1s에서 30s 사이가 아닙니다',
  'is a health endpoint, which answers even while the work fails': '작업이 실패해도 응답하는 헬스 엔드포인트입니다',
  'name a path that your users request, and that changes nothing':
    '사용자가 요청하며 아무것도 바꾸지 않는 경로를 지정하세요',
  'is the port of a database or of another protocol': '데이터베이스나 다른 프로토콜의 포트입니다',
  'probe the service that uses it': '이를 사용하는 서비스에 프로브를 보내세요',
  'is not the path of a URL': 'URL 경로가 아닙니다',
  'is not an http or https address without credentials': '자격 증명이 없는 http 또는 https 주소가 아닙니다',
  'takes either `port` and `path`, or `url`': '`port`와 `path`, 또는 `url` 중 한쪽만 받습니다',
  'takes one of `probe`, `metric` and `name`': '`probe`, `metric`, `name` 중 하나를 받습니다',
  '`label`, `failures` and `unit` need `metric`': '`label`, `failures`, `unit`에는 `metric`이 필요합니다',
  '`good` and `bad` need `label`': '`good`과 `bad`에는 `label`이 필요합니다',
  'has more than 50 probes': '프로브가 50개를 넘습니다',
  'probe only the services where work enters': '작업이 들어오는 서비스에만 프로브를 보내세요',
  'remove one, or give each probe a `name`': '하나를 지우거나 프로브마다 `name`을 지정하세요',
  'repeats an earlier SLI': '앞의 SLI와 중복됩니다',
  'names a workload twice': '같은 워크로드를 두 번 지정합니다',
  'put each workload into one application': '각 워크로드를 하나의 애플리케이션에만 넣으세요',
  'no single workload has this name': '이 이름으로 워크로드 하나를 특정할 수 없습니다',
  'no running replica has an address': '주소가 있는 실행 중인 레플리카가 없습니다',
  '{0} counts nothing: {1}; check its entry under `slis`':
    '{0}에서 집계하지 못합니다: {1}. `slis`의 해당 항목을 확인하세요',
  'the agent was too busy to read the answer': '에이전트가 바빠서 응답을 읽지 못했습니다',
};
