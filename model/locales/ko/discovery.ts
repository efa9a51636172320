export const discoveryTexts: Readonly<Record<string, string>> = {
  'model provider: anthropic, openai, gemini, ollama or an OpenAI-compatible URL':
    '모델 제공자: anthropic, openai, gemini, ollama 또는 OpenAI 호환 URL',
  'language model of that provider': '해당 제공자의 언어 모델',
  'Compose project to discover': '탐색할 Compose 프로젝트',
  'cluster to discover': '탐색할 클러스터',
  'Prometheus server to discover': '탐색할 Prometheus 서버',
  'Compose project (Enter for none):': 'Compose 프로젝트(없으면 Enter):',
  'Kubeconfig file (Enter for none):': 'kubeconfig 파일(없으면 Enter):',
  'Prometheus URL (Enter for none):': 'Prometheus URL(없으면 Enter):',
  'no source is named': '소스를 지정하지 않았습니다',
  'add --compose PROJECT, --kubeconfig FILE or --prometheus URL':
    '--compose PROJECT, --kubeconfig FILE 또는 --prometheus URL을 추가하세요',
  'Suggestions: set each objective, and each bound in ms, to what your users need.':
    '제안 값입니다. 목표와 한도(ms)를 사용자에게 필요한 수준으로 조정하세요.',
  'NOT VISIBLE': '볼 수 없는 항목',
  'A language model can investigate incidents, and is then sent redacted logs and settings. Provider ({0} or a URL; Enter for none):':
    '언어 모델로 인시던트를 조사할 수 있으며, 이때 마스킹된 로그와 설정이 전송됩니다. 제공자({0} 또는 URL, 없으면 Enter):',
  'Model (Enter for the default):': '모델(기본값은 Enter):',
  'If the server needs an API key, set {0} or `llm.apiKeyFile`.':
    '서버에 API 키가 필요하면 {0} 또는 `llm.apiKeyFile`을 설정하세요.',
  'Suggested SLOs: {0}.': '제안한 SLO: {0}.',
  'Incomplete: {0} could not be read.': '불완전한 결과: {0}을(를) 읽지 못했습니다.',
  'choose one of {0}, or give the URL of an OpenAI-compatible server, without credentials':
    '{0} 중에서 고르거나 OpenAI 호환 서버의 URL을 자격 증명 없이 지정하세요',
  'the URL contains a key': 'URL에 키가 들어 있습니다',
  'remove the key from the URL, put it into an environment variable, and name that in `llm.apiKeyEnv`':
    'URL에서 키를 빼서 환경 변수에 넣고, 그 변수 이름을 `llm.apiKeyEnv`에 지정하세요',
  'unknown model provider': '알 수 없는 모델 제공자입니다',
  '{0} has no default model': '{0}에는 기본 모델이 없습니다',
  'To investigate, {0} at {1} is sent names, metrics, and redacted logs, events, settings and ConfigMaps. Secret objects are never sent.':
    '조사를 위해 {1}의 {0}에 이름, 메트릭과 마스킹된 로그, 이벤트, 설정, ConfigMap이 전송됩니다. Secret 객체는 전송되지 않습니다.',
  'Services: {0}, not ready: {1}. Queues: {2}.': '서비스: {0}개, 준비 안 됨: {1}개. 큐: {2}개.',
  'Your alerts that are firing: {0}': '발생 중인 알림: {0}',
  '{0} of the events of the SLO {1} are bad; it allows {2}':
    'SLO {1}의 이벤트 중 {0}이(가) 실패입니다. 허용치는 {2}입니다',
  'No metrics were read from this server. Give its URL, or try again after its first scrapes.':
    '이 서버에서 메트릭을 읽지 못했습니다. URL을 지정하거나 첫 스크레이프 후에 다시 시도하세요.',
  SERVICE: '서비스',
  READY: '준비',
  PROGRAM: '프로그램',
  'DEPENDS ON': '의존 대상',
  'Monitoring and system: {0}': '모니터링 및 시스템: {0}',
  QUEUE: '큐',
  WAITING: '대기',
  CONSUMERS: '컨슈머',
  '{0} more; homeostat scan -o json lists all': '{0}개 더 있음. 전체 목록은 homeostat scan -o json',
  'only {0} of {1} queues were read': '큐 {1}개 중 {0}개만 읽었습니다',
  'declare the ones that matter under `queues`': '중요한 큐를 `queues`에 선언하세요',
  '{0} has not scraped any target yet.': '{0}이(가) 아직 어떤 대상도 수집하지 않았습니다.',
  '{0} of {1} scrape targets do not answer: {2}': '수집 대상 {1}개 중 {0}개가 응답하지 않습니다: {2}',
  'Start the process, or correct the target in the scrape configuration':
    '프로세스를 시작하거나 수집 설정의 대상을 수정하세요',
  'its exporter cannot reach {0}: {1} is 0': '익스포터가 {0}에 연결하지 못합니다: {1} 값이 0입니다',
  'Check that it runs, then the address and the credentials of the exporter':
    '실행 중인지 확인한 뒤 익스포터의 주소와 자격 증명을 확인하세요',
  '{0} of its requests fail': '요청의 {0}이(가) 실패합니다',
  'the likely culprit is {0}, on which {1} depends': '유력한 원인은 {1}이(가) 의존하는 {0}입니다',
  '{0} failures a second: {1}': '초당 실패 {0}건: {1}',
  'Read its log, and check its last release and its dependencies': '로그를 읽고 최근 릴리스와 의존 서비스를 확인하세요',
  'Logs, releases, dependencies and repairs need a Compose project or a kubeconfig.':
    '로그, 릴리스, 의존 관계, 복구에는 Compose 프로젝트나 kubeconfig가 필요합니다.',
  'Queues, history and SLOs need the URL of a Prometheus server.':
    '큐, 이력, SLO에는 Prometheus 서버의 URL이 필요합니다.',
  '{0} would show {1}.': '{0}(으)로 볼 수 있는 항목: {1}.',
  'No queue is visible; that needs {0}.': '보이는 큐가 없습니다. 필요한 설정: {0}.',
  'No request has been counted by status, so no SLO is suggested. That needs traffic, and a Prometheus client library or an access log exporter.':
    '상태별로 집계된 요청이 없어 SLO를 제안하지 않습니다. 트래픽과 함께 Prometheus 클라이언트 라이브러리나 액세스 로그 익스포터가 필요합니다.',
  'The consumers are unknown; name them under `queues` in the configuration.':
    '컨슈머를 알 수 없습니다. 설정의 `queues`에 지정하세요.',
  '{0} messages wait, and the queue is not draining': '메시지 {0}개가 대기 중이며 큐가 줄어들지 않습니다',
  '{0} over the last minute: {1}': '최근 1분간 {0}: {1}',
  'Restart its consumers if they are idle. If they are busy, check what they wait for before adding more':
    '컨슈머가 유휴 상태이면 재시작하세요. 작업 중이면 늘리기 전에 무엇을 기다리는지 확인하세요',
  'start the cluster, or set `label` to that of a Compose project: {0}':
    '클러스터를 시작하거나 `label`을 Compose 프로젝트의 레이블로 설정하세요: {0}',
  'Raise its memory limit, or find what uses the memory': '메모리 한도를 높이거나 메모리를 쓰는 원인을 찾으세요',
  'Correct what its log reports; another restart will not help':
    '로그에 나온 문제를 수정하세요. 다시 재시작해도 해결되지 않습니다',
  'Read its log, then start it, or remove it if it is no longer needed':
    '로그를 읽은 뒤 시작하거나, 더 이상 필요 없으면 제거하세요',
  'Unpause it, unless it was paused on purpose': '의도한 것이 아니면 일시 중지를 해제하세요',
  'Connect it to its network again': '네트워크에 다시 연결하세요',
  'Correct what the health check or the log reports': '헬스 체크나 로그에 나온 문제를 수정하세요',
  'its health check says: {0}': '헬스 체크 출력: {0}',
  'its log ends with: {0}': '로그의 마지막 내용: {0}',
  'it keeps exiting, and was restarted {0} times': '계속 종료되어 {0}번 재시작되었습니다',
  'it is stopped, with exit code {0}': '종료 코드 {0}(으)로 중지되었습니다',
  'DOCKER_HOST or the Docker context names a remote engine; run Homeostat on that machine':
    'DOCKER_HOST 또는 Docker 컨텍스트가 원격 엔진을 가리킵니다. 그 머신에서 Homeostat을 실행하세요',
  'no service has the label {0}; Compose projects on this engine: {1}':
    '레이블이 {0}인 서비스가 없습니다. 이 엔진의 Compose 프로젝트: {1}',
  'The log of {0} was not read: {1}': '{0}의 로그를 읽지 못했습니다: {1}',
  '{0} depends on: {1}': '{0}의 의존 대상: {1}',
  '{0} produces to: {1}': '{0}이(가) 쓰는 큐: {1}',
  '{0} consumes from: {1}': '{0}이(가) 읽는 큐: {1}',
  'there is no language model to ask': '질문할 언어 모델이 없습니다',
  'set ANTHROPIC_API_KEY or OPENAI_API_KEY, or add --llm and --model':
    'ANTHROPIC_API_KEY나 OPENAI_API_KEY를 설정하거나 --llm과 --model을 추가하세요',
  '{0} ({1} tokens so far)': '{0} (지금까지 토큰 {1}개)',
  'Tokens used: {0}.': '사용한 토큰: {0}개.',
  'have a language model find the cause and fix of each hard finding':
    '어려운 항목마다 언어 모델이 원인과 해결 방법을 조사',
  'Uncomment if some task must finish every five minutes, day and night.':
    '밤낮없이 5분마다 작업이 하나는 끝나야 한다면 주석을 해제하세요.',
  'allow the fixed, read-only commands inside containers': '컨테이너 안에서 정해진 읽기 전용 명령의 실행을 허용',
  'where the Helm values grant write permissions; default: those with applications':
    'Helm 값이 쓰기 권한을 부여할 네임스페이스. 기본값: 애플리케이션이 있는 네임스페이스',
  'no Helm values are written for these sources': '이 소스에는 Helm 값을 작성하지 않습니다',
  'use --kubeconfig without --compose': '--compose 없이 --kubeconfig를 사용하세요',
  'the cluster has no namespace "{0}"': '클러스터에 "{0}" 네임스페이스가 없습니다',
  "To run it in the cluster, set IMAGE to the agent's image in your registry:":
    '클러스터 안에서 실행하려면 IMAGE를 레지스트리의 에이전트 이미지로 설정하세요:',
  'Values for the Helm chart, without secrets. Reference: docs/guides/kubernetes.md':
    'Helm 차트의 값이며 비밀 정보는 없습니다. 참고: docs/guides/kubernetes.md',
  'The chart grants write permissions only in: {0} (`writeNamespaces`).':
    '차트는 다음에서만 쓰기 권한을 부여합니다: {0} (`writeNamespaces`).',
  'No application was found, so the chart grants no write permissions. Add its namespace to `writeNamespaces`.':
    '애플리케이션을 찾지 못해 차트가 쓰기 권한을 부여하지 않습니다. 해당 네임스페이스를 `writeNamespaces`에 추가하세요.',
  "Pages show the model's commands for you to run. To let the agent run one that you approve, add its namespace to `writtenRepairNamespaces`, whose permissions can read every Secret there.":
    '호출 메시지에는 직접 실행할 수 있도록 모델의 명령이 표시됩니다. 승인한 명령을 에이전트가 실행하게 하려면 해당 네임스페이스를 `writtenRepairNamespaces`에 추가하세요. 이 권한으로는 그곳의 모든 Secret을 읽을 수 있습니다.',
  "The pod reads the model's API key when it starts, from: {0}":
    '파드는 시작할 때 다음에서 모델의 API 키를 읽습니다: {0}',
  'Before you install, set `{0}` in the values to an address that pods can reach.':
    '설치하기 전에 값 파일의 `{0}` 항목을 파드가 접근할 수 있는 주소로 설정하세요.',
  'In the cluster, the agent reads Prometheus at {0}.':
    '클러스터 안에서는 에이전트가 {0} 주소의 Prometheus를 읽습니다.',
  'Prometheus servers in the cluster: {0}.': '클러스터의 Prometheus 서버: {0}.',
  'No metrics were read. To discover queues, SLOs and profiles from them, run `kubectl port-forward` and add --prometheus.':
    '메트릭을 읽지 않았습니다. 메트릭에서 큐, SLO, 프로파일을 찾으려면 `kubectl port-forward`를 실행하고 --prometheus를 추가하세요.',
  'unmeasured work': '측정되지 않는 작업',
  'No finished request or task is counted, so a hang can go unseen. Add an SLO, or an alert rule with `alertsAreSymptoms`.':
    '완료된 요청이나 작업이 집계되지 않아 멈춰도 모를 수 있습니다. SLO를 추가하거나, `alertsAreSymptoms`와 함께 알림 규칙을 추가하세요.',
};
