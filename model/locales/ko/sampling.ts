export const samplingTexts: Readonly<Record<string, string>> = {
  'is not a path such as /etc/nginx or $PGDATA/a.conf': '/etc/nginx 또는 $PGDATA/a.conf 같은 경로가 아닙니다',
  'needs `settings` or `default`': '`settings` 또는 `default`가 필요합니다',
  'the output is incomplete': '출력이 완전하지 않습니다',
  'connections to one server': '한 서버로의 연결',
  'Look for code that opens a connection and never closes it, or never returns it to its pool.':
    '연결을 연 뒤 닫지 않거나 풀에 반환하지 않는 코드를 찾으십시오.',
  'File descriptors are not watched in {0}. Add `processes` to `looks`.':
    '{0}의 파일 디스크립터는 감시되지 않습니다. `looks`에 `processes`를 추가하십시오.',
  'File descriptors and threads are not watched in {0}. Add `processes` to `looks`.':
    '{0}의 파일 디스크립터와 스레드는 감시되지 않습니다. `looks`에 `processes`를 추가하십시오.',
  'Connections are not counted in {0}. Add `connections` to `looks`.':
    '{0}의 연결은 집계되지 않습니다. `looks`에 `connections`를 추가하십시오.',
  'The space and inodes of volumes are not watched in {0}. Add `space` to `looks`.':
    '{0}의 볼륨 공간과 inode는 감시되지 않습니다. `looks`에 `space`를 추가하십시오.',
  'Of the volumes of {0}, only those that a kubelet measures are watched. Add `space` to `looks`.':
    '{0}의 볼륨 중 kubelet이 측정하는 것만 감시됩니다. `looks`에 `space`를 추가하십시오.',
  'The certificates of {0} are not checked for expiry. Add `certificates` to `looks`.':
    '{0}의 인증서 만료는 확인되지 않습니다. `looks`에 `certificates`를 추가하십시오.',
  'Connections are not counted in {0}, because the host’s network is used there.':
    '{0}에서는 호스트 네트워크를 사용하므로 연결이 집계되지 않습니다.',
  'Descriptors, connections and volumes are not sampled in {0}, where the agent may run no command. Grant `pods/exec` there.':
    '{0}에서는 에이전트가 명령을 실행할 수 없어 디스크립터, 연결, 볼륨을 측정하지 않습니다. 그곳에 `pods/exec` 권한을 부여하십시오.',
  'Descriptors, connections and volumes are not sampled in {0}, for lack of `sh` in the image. An exporter can report them.':
    '{0}의 이미지에 `sh`가 없어 디스크립터, 연결, 볼륨을 측정하지 않습니다. 익스포터로 보고할 수 있습니다.',
  'Connections are not counted in {0}, for lack of `awk` in the image. An exporter can report them.':
    '{0}의 이미지에 `awk`가 없어 연결이 집계되지 않습니다. 익스포터로 보고할 수 있습니다.',
  'Volumes are not watched in {0}, for lack of `stat` in the image. An exporter can report them.':
    '{0}의 이미지에 `stat`이 없어 볼륨이 감시되지 않습니다. 익스포터로 보고할 수 있습니다.',
  'Descriptors, connections and volumes could not be sampled in {0}. `homeostat doctor` tries the inspections.':
    '{0}의 디스크립터, 연결, 볼륨을 측정하지 못했습니다. `homeostat doctor`로 검사를 시험할 수 있습니다.',
  'The certificates of {0} are not checked for expiry, because the agent could not complete a TLS handshake.':
    '에이전트가 TLS 핸드셰이크를 마치지 못해 {0}의 인증서 만료는 확인되지 않습니다.',
};
