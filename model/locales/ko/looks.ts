/** Looks inside containers, and what else the model may read. */
export const lookTexts = {
  'the search for written files needs find, timeout and head, and must end within 6 s and 2,000 files':
    '기록된 파일을 찾으려면 find, timeout, head가 필요하며, 검색이 6초와 파일 2,000개 이내에 끝나야 합니다',
  'the output is too long': '출력이 너무 깁니다',
  'a session from {0} holds a lock in {1}; sessions that wait: {2}':
    '{0}의 세션이 {1}에서 잠금을 잡고 있습니다. 대기 세션: {2}',
  'it is not PostgreSQL, MySQL or Redis': 'PostgreSQL, MySQL, Redis가 아닙니다',
  'sessions of {0} wait for a lock whose holder it does not show': '{0}의 세션이 보유자를 알 수 없는 잠금을 기다립니다',
  'processes of {0} that a signal has stopped: {1}': '{0}에서 시그널로 정지된 프로세스: {1}',
  'it shares the network of its host': '호스트의 네트워크를 함께 씁니다',
  '{0} holds {1} of the {2} connections to {3}': '{3}의 연결 {2}개 중 {1}개를 {0}에서 점유합니다',
  'the image has no {0}': '이미지에 다음 프로그램이 없습니다: {0}',
  '{0} from {1} to {2} fails': '{1}에서 {2} 방향의 {0} 확인에 실패했습니다',
  'a file system of {0} is full': '{0}의 파일 시스템이 가득 찼습니다',
  '{0} is not installed in the container': '컨테이너에 {0} 프로그램이 설치되어 있지 않습니다',
  'cannot look: {0}': '조회할 수 없습니다: {0}',
  'it needs an active agent, a running instance, and `looks` in its integration':
    '활성 에이전트, 실행 중인 인스턴스, 연동의 `looks` 설정이 필요합니다',
  'docs/reference/rules/looks.md lists what it needs': '필요한 것은 docs/reference/rules/looks.md에 있습니다',
  'its client cannot connect with the container’s default login':
    '클라이언트가 컨테이너의 기본 로그인으로 연결하지 못합니다',
  'could not look at all {0} of {1}, for {2}': '{2}의 요청: {1}의 {0} 조회를 마치지 못했습니다',
  'looked at the {0} of {1}, for {2}': '{2}의 요청: {1}의 {0} 조회를 마쳤습니다',
  'A process of * is stopped': '*의 프로세스 정지',
  'A session of * holds a lock': '* 세션의 잠금 점유',
  '* holds the connections of its server': '*의 서버 연결 점유',
  'A file system of * is full': '*의 파일 시스템 가득 참',
  '* cannot reach a dependency': '*의 의존 대상 연결 불가',
  'the agent first looks inside the suspects': '에이전트가 먼저 의심 대상의 내부를 조회합니다',
  'Sessions of PostgreSQL, MySQL or Redis by client, and who holds a lock':
    'PostgreSQL, MySQL, Redis의 클라이언트별 세션과 잠금 보유자',
  'Whether each process in a container is stopped, blocked or busy':
    '컨테이너의 각 프로세스가 정지, 대기, 실행 중 어느 상태인지',
  'TCP connections of a container, by peer': '컨테이너의 상대별 TCP 연결',
  'Free space of the file systems in a container': '컨테이너 파일 시스템의 여유 공간',
  'What fills the volumes of a container, and which files are growing':
    '컨테이너의 볼륨을 채우는 것과 커지고 있는 파일',
  'Tries DNS and TCP from a container to each address in its settings':
    '컨테이너에서 설정에 있는 각 주소로 DNS와 TCP를 시험',
  'Inside the container': '컨테이너 내부',
  'Its volumes and data folders hold no files.': '볼륨과 데이터 폴더에 파일이 없습니다.',
  'No `logStore` is configured.': '`logStore`가 설정되지 않았습니다.',
  'The log store cannot be confined to what you may read; use the tool log_search.':
    '로그 저장소를 읽기 권한 범위로 제한할 수 없습니다. log_search 도구를 쓰세요.',
  'Write a tool and its arguments as a JSON object. The tools are: {0}':
    '도구 이름과 JSON 객체 형식의 인수를 적으세요. 도구: {0}',
  'check `logStore` in the configuration': '설정의 `logStore`를 확인하세요',
  '{0} answered HTTP {1}, and is no MCP endpoint with the Streamable HTTP transport. Its path is usually /mcp; the older SSE transport (/sse) is not supported.':
    '{0}에서 HTTP {1} 응답을 받았으며, Streamable HTTP 전송 방식의 MCP 엔드포인트가 아닙니다. 경로는 보통 /mcp이고, 이전 SSE 전송 방식(/sse)은 지원하지 않습니다.',
  '{0} answered HTTP {1}': '{0}에서 HTTP {1} 응답을 받았습니다',
  'the server redirects to {0}; if that is right, set it as `logStore.url`':
    '서버가 {0} 주소로 리디렉션합니다. 맞는 주소라면 `logStore.url`에 설정하세요',
  'the server has no tool {0}': '서버에 {0} 도구가 없습니다',
  'the server does not mark {0} as read-only': '서버가 {0} 도구를 읽기 전용으로 표시하지 않습니다',
  'The team’s log store. No query lists its tools, TOOL shows the arguments, and TOOL with a JSON object calls it':
    '팀의 로그 저장소. 쿼리가 없으면 도구 목록, TOOL은 인수 설명, TOOL과 JSON 객체는 호출',
  'The log store returned no text.': '로그 저장소가 텍스트를 반환하지 않았습니다.',
  'the model investigates first': '모델이 먼저 조사합니다',
};
