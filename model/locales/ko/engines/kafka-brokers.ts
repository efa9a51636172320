export const kafkaBrokerTexts: Readonly<Record<string, string>> = {
  'The agent cannot see the disk of a stopped broker, and does not start it. Once there is space, start it yourself, such as with docker start or systemctl start; restart it if only a log directory is offline.':
    '에이전트는 중지된 브로커의 디스크를 볼 수 없어 브로커를 시작하지 않습니다. 공간을 확보한 뒤 docker start나 systemctl start 등으로 직접 시작하세요. 로그 디렉터리만 오프라인이면 재시작하세요.',
  'Log compaction has stopped: *': '로그 컴팩션 중단: *',
  'Search the broker’s log for LogCleaner: it names the partition and the error. Repair that first, because the cleaner stops there again after a restart. Until then, compacted topics grow.':
    '브로커 로그에서 LogCleaner를 검색하면 파티션과 오류가 나옵니다. 재시작해도 클리너가 같은 곳에서 멈추므로 먼저 복구하세요. 그때까지 컴팩션 토픽은 계속 커집니다.',
  'Replicas on * stay out of sync': '*의 레플리카가 동기화되지 않음',
  'Read the ReplicaFetcher errors in this broker’s log, and the leader’s log. If the leader’s segment is corrupt, make another in-sync replica the leader. Otherwise check the listener between the brokers, the disk and num.replica.fetchers.':
    '이 브로커 로그의 ReplicaFetcher 오류와 리더의 로그를 확인하세요. 리더의 세그먼트가 손상되었다면 동기화된 다른 레플리카를 리더로 지정하세요. 아니라면 브로커 간 리스너, 디스크, num.replica.fetchers를 확인하세요.',
  'A log directory is offline: *': '로그 디렉터리 오프라인: *',
  'Check whether the volume is full, read-only or broken. Repair it, then restart the broker.':
    '볼륨이 가득 찼는지, 읽기 전용인지, 고장인지 확인하세요. 복구한 뒤 브로커를 재시작하세요.',
  'Replicas keep falling out of sync: *': '레플리카의 동기화가 반복해서 끊김: *',
  'Check the brokers’ garbage collection pauses, disk latency and network, and whether replica.lag.time.max.ms is below its default of 30 s.':
    '브로커의 GC 정지, 디스크 지연, 네트워크를 확인하고 replica.lag.time.max.ms가 기본값 30초보다 작은지 확인하세요.',
  'An out-of-sync replica became leader: *': '동기화되지 않은 레플리카가 리더가 됨: *',
  'Copy the former leader’s partition directories before it starts again, because it will truncate them. To prefer durability to availability, set unclean.leader.election.enable=false.':
    '이전 리더가 다시 시작하면 로그를 잘라내므로 그 전에 파티션 디렉터리를 복사하세요. 가용성보다 내구성이 중요하면 unclean.leader.election.enable=false로 설정하세요.',
  'A broker’s threads are saturated: *': '브로커 스레드 포화: *',
  'Look for a slow disk, or a client that sends many small requests. If CPU is to spare, raise num.io.threads or num.network.threads; otherwise add brokers.':
    '느린 디스크나 작은 요청을 많이 보내는 클라이언트를 찾으세요. CPU에 여유가 있으면 num.io.threads나 num.network.threads를 늘리고, 없으면 브로커를 추가하세요.',
  'A broker is running out of file descriptors: *': '브로커의 파일 디스크립터 부족: *',
  'Raise the limit on open files to 100000 or more. Look for a client that leaks connections, and for topics with a small segment.ms or segment.bytes.':
    '열린 파일 한도를 100000 이상으로 올리세요. 연결을 누수하는 클라이언트와 segment.ms나 segment.bytes가 작은 토픽을 찾으세요.',
  'A broker failed to apply cluster metadata: *': '브로커의 클러스터 메타데이터 적용 실패: *',
  'Search the broker’s log for "metadata publishing fault" and "metadata loading fault". The count stays until the broker restarts.':
    '브로커 로그에서 "metadata publishing fault"와 "metadata loading fault"를 검색하세요. 횟수는 브로커를 재시작할 때까지 유지됩니다.',
  'the log cleaner of {0} has given up on partitions: uncleanable-partitions-count is {1}':
    '{0}의 로그 클리너가 파티션 정리를 포기했습니다: uncleanable-partitions-count {1}',
  'log cleaner threads of {0} have died: DeadThreadCount is {1}':
    '{0}의 로그 클리너 스레드가 종료되었습니다: DeadThreadCount {1}',
  '{0} has stopped replicating partitions after an error: FailedPartitionsCount is {1}':
    '{0}에서 오류로 파티션 복제가 중단되었습니다: FailedPartitionsCount {1}',
  'replica fetcher threads of {0} have died: DeadThreadCount is {1}':
    '{0}의 레플리카 페처 스레드가 종료되었습니다: DeadThreadCount {1}',
  '{0} has taken log directories offline: OfflineLogDirectoryCount is {1}':
    '{0}의 로그 디렉터리가 오프라인입니다: OfflineLogDirectoryCount {1}',
  '{0} removed followers from the in-sync replicas on {1} occasions in 10 min':
    '{0}에서 10분 동안 {1}차례 팔로워가 ISR에서 제외되었습니다',
  '{0} held about {1} unclean leader elections in 10 min, so acknowledged records may be lost':
    '{0}에서 10분 동안 언클린 리더 선출이 약 {1}회 있어 확인된 레코드가 유실되었을 수 있습니다',
  'the request handlers of {0} (num.io.threads) are idle {1} % of the time; 30 % or more is healthy':
    '{0}의 요청 핸들러(num.io.threads) 유휴율이 {1} %입니다. 정상은 30 % 이상입니다',
  'the network threads of {0} (num.network.threads) are idle {1} % of the time; 30 % or more is healthy':
    '{0}의 네트워크 스레드(num.network.threads) 유휴율이 {1} %입니다. 정상은 30 % 이상입니다',
  '{0} has had {1} errors with cluster metadata, so its view of topics or settings may be outdated':
    '{0}에서 클러스터 메타데이터 오류가 {1}건 발생해 토픽이나 설정 정보가 오래되었을 수 있습니다',
  '{0} uses {1} % of its file descriptors; at the limit it refuses connections and its log directories fail':
    '{0}의 파일 디스크립터 사용률이 {1} %입니다. 한도에 이르면 연결이 거부되고 로그 디렉터리에 장애가 납니다',
  listener: '리스너',
  'their leaders are on brokers {0}': '리더는 브로커 {0}에 있습니다',
  '{0} remain to be copied': '복사할 데이터가 {0} 남았습니다',
  'broker {0} is not catching up on {1}: broker {2} throttles replication to {3} a second':
    '브로커 {0}에서 {1} 복제가 따라잡지 못합니다: 브로커 {2}의 복제 속도 제한은 초당 {3}입니다',
  'Raise {0} above the rate at which producers write, or delete it.':
    '{0} 값을 프로듀서의 쓰기 속도보다 높이거나 삭제하세요.',
  'broker {0} is running, but its replicas of {1} are out of sync and not catching up':
    '브로커 {0}은(는) 실행 중이지만 {1}의 레플리카가 동기화되지 않고 따라잡지도 못합니다',
  'the reassignment of {0} to broker {1} is making no progress':
    '{0}을(를) 브로커 {1}에 재할당하는 작업이 진행되지 않습니다',
  'the reassignment of {0} waits for broker {1}, which is down': '{0}의 재할당이 다운된 브로커 {1}을(를) 기다립니다',
  'Check that broker and its log, or cancel the move with kafka-reassign-partitions.sh --cancel.':
    '해당 브로커와 로그를 확인하거나 kafka-reassign-partitions.sh --cancel로 이동을 취소하세요.',
  'Replace the files in `tls.certFile` and `tls.keyFile`.': '`tls.certFile`과 `tls.keyFile`의 파일을 교체하세요.',
  'Put a valid certificate for the advertised host into ssl.keystore.location, then reload it with kafka-configs.sh or restart the brokers one at a time. A restart before that ends the connections that still work.':
    '광고된 호스트에 유효한 인증서를 ssl.keystore.location에 넣은 뒤 kafka-configs.sh로 다시 읽거나 브로커를 하나씩 재시작하세요. 그 전에 재시작하면 아직 동작하는 연결도 끊깁니다.',
  'the agent’s client certificate ({0})': '에이전트의 클라이언트 인증서({0})',
  'the TLS certificate of broker {0} ({1})': '브로커 {0}의 TLS 인증서({1})',
  '{0} is rejected: {1}': '{0} 거부됨: {1}',
  '{0} expired on {1}, so new connections fail': '{0} 만료({1}): 새 연결이 실패합니다',
  '{0} expires on {1}': '{0}의 만료 시각은 {1}입니다',
  'Enlarge the volume, or delete files that are not Kafka’s; then start a broker that has stopped. Never delete segments by hand. Lower retention.ms or retention.bytes only for topics that all consumers have read.':
    '볼륨을 늘리거나 Kafka의 것이 아닌 파일을 삭제한 뒤 중지된 브로커를 시작하세요. 세그먼트를 직접 삭제하지 마세요. retention.ms나 retention.bytes는 모든 컨슈머가 읽은 토픽에서만 줄이세요.',
  'The disk of * is full': '*의 디스크가 가득 참',
  '* cannot use its log directory': '*에서 로그 디렉터리를 사용할 수 없음',
  'Check that the right volume is mounted, that the broker’s user may write to it, and the file that the log names. Then start the broker.':
    '올바른 볼륨이 마운트되었는지, 브로커 사용자에게 쓰기 권한이 있는지, 로그에 나온 파일이 정상인지 확인한 뒤 브로커를 시작하세요.',
  'The data of * belongs to another cluster or broker': '*의 데이터가 다른 클러스터나 브로커의 것임',
  'Compare meta.properties with node.id and the cluster’s id. Correct the setting or the mount; formatting the directory destroys its data.':
    'meta.properties를 node.id 및 클러스터 ID와 비교하세요. 설정이나 마운트를 바로잡으세요. 디렉터리를 포맷하면 데이터가 사라집니다.',
  '* rejects its configuration': '*에서 설정이 거부됨',
  'Correct the setting or file that the log names, then start the broker.':
    '로그에 나온 설정이나 파일을 고친 뒤 브로커를 시작하세요.',
  '* expires soon': '* 곧 만료',
  'The TLS certificate of * has expired': '*의 TLS 인증서 만료',
  'The TLS certificate of * is not valid': '*의 TLS 인증서가 유효하지 않음',
  '* is running, but connections to its advertised listener fail': '* 실행 중이나 광고된 리스너로 연결 실패',
  '* is running, but the controllers have fenced it': '* 실행 중이나 컨트롤러가 펜싱함',
  'The controller * is behind the metadata log': '컨트롤러 *의 메타데이터 로그 지연',
  'A throttle keeps replicas of * from catching up': '속도 제한 때문에 *의 레플리카가 따라잡지 못함',
  '* is stuck': '* 정체',
  'A replication throttle was left behind: *': '복제 속도 제한이 남아 있음: *',
  'Topics have fewer replicas than min.insync.replicas: *': '토픽의 레플리카가 min.insync.replicas보다 적음: *',
  'Consumer groups cannot start without *': '* 없이는 컨슈머 그룹을 시작할 수 없음',
  '{0}; at this rate it is full in {1}': '{0}. 이 속도면 {1} 뒤 가득 찹니다',
  'the broker or its log directory failed after this reading: {0}':
    '다음 측정 이후 브로커나 로그 디렉터리에 장애가 났습니다: {0}',
  'the disk of broker {0} ({1}) is {2} % full, with {3} free':
    '브로커 {0}의 디스크({1}) 사용률은 {2} %이고 {3} 남았습니다',
  'largest topics: {0}': '가장 큰 토픽: {0}',
  'the topics in this directory take {0} of the {1} in use': '사용 중인 {1} 중 이 디렉터리의 토픽은 {0}입니다',
  'replicas on broker {0} fell out of sync and came back {1} times in 10 min, without a restart':
    '브로커 {0}의 레플리카가 재시작 없이 10분 동안 {1}회 동기화에서 벗어났다가 돌아왔습니다',
  'unclean leader election in {0}: whatever was written while the new leader was out of sync is lost':
    '{0}에서 언클린 리더 선출: 새 리더가 동기화되지 않은 동안 기록된 내용은 유실되었습니다',
  'broker {0} leads {1}, but only brokers {2} were in sync':
    '{1}의 리더는 브로커 {0}이지만 브로커 {2}만 동기화되어 있었습니다',
  'Set advertised.listeners to an address of this broker that clients can reach. If it is right, check DNS, firewalls, max.connections, and the listener’s TLS and SASL settings.':
    'advertised.listeners를 클라이언트가 접근할 수 있는 이 브로커의 주소로 설정하세요. 주소가 맞다면 DNS, 방화벽, max.connections, 리스너의 TLS와 SASL 설정을 확인하세요.',
  'brokers {0} and {1} both advertise {2}, so clients reach only one of them':
    '브로커 {0}, {1}의 광고 주소가 모두 {2}여서 클라이언트가 하나에만 연결됩니다',
  'broker {0} is registered, but the agent cannot connect to it: {1}':
    '브로커 {0}은(는) 등록되어 있지만 에이전트가 연결할 수 없습니다: {1}',
  'Check its connection to the controllers or ZooKeeper, the disk of its metadata log, and its garbage collection pauses.':
    '컨트롤러나 ZooKeeper와의 연결, 메타데이터 로그의 디스크, GC 정지를 확인하세요.',
  'broker {0} answers at {1}, but the controllers do not count it as a member':
    '브로커 {0}은(는) {1}에서 응답하지만 컨트롤러가 멤버로 인정하지 않습니다',
  'controller {0} is running, but does not keep up with the leader {1}; {2} of {3} voters are caught up':
    '컨트롤러 {0}은(는) 실행 중이지만 리더 {1}을(를) 따라가지 못합니다. 투표자 {3}개 중 {2}개가 최신입니다',
  'no reassignment is running, but replication of {0} is throttled on brokers {1}; a restarted broker may never catch up':
    '진행 중인 재할당이 없는데 브로커 {1}에서 {0}의 복제 속도가 제한됩니다. 재시작한 브로커가 따라잡지 못할 수 있습니다',
  'Delete {0} on the brokers, and {1} on the topics.': '브로커에서 {0} 설정을, 토픽에서 {1} 설정을 삭제하세요.',
  'every write with acks=all fails for {0}: min.insync.replicas is above the replication factor':
    '{0}에 대한 acks=all 쓰기가 모두 실패합니다: min.insync.replicas가 복제 계수보다 큽니다',
  'Add replicas with kafka-reassign-partitions.sh, or lower min.insync.replicas of these topics.':
    'kafka-reassign-partitions.sh로 레플리카를 추가하거나 이 토픽의 min.insync.replicas를 낮추세요.',
  '__consumer_offsets cannot be created, so no consumer group can start: it needs {0} brokers, and there are {1}':
    '__consumer_offsets를 만들 수 없어 컨슈머 그룹이 시작되지 않습니다: 브로커 {0}개가 필요한데 {1}개뿐입니다',
  'Add brokers, or set {0} to {1}.': '브로커를 추가하거나 {0}={1} 설정을 적용하세요.',
  'broker {0} has replicas, but is down or fenced': '브로커 {0}에 레플리카가 있지만 다운되었거나 펜싱되었습니다',
  'Start it. If it is gone for good, move its replicas with kafka-reassign-partitions.sh.':
    '브로커를 시작하세요. 영구히 제거되었다면 kafka-reassign-partitions.sh로 레플리카를 옮기세요.',
  'the log directory {0} of broker {1} is offline': '브로커 {1}의 로그 디렉터리({0})가 오프라인입니다',
  'Start or repair the controllers, or ZooKeeper, before any broker is restarted.':
    '브로커를 재시작하기 전에 컨트롤러나 ZooKeeper를 시작하거나 복구하세요.',
  'controllers {0} are down or behind the metadata log':
    '컨트롤러 {0}이(가) 다운되었거나 메타데이터 로그보다 뒤처져 있습니다',
  'a controller quorum of {0} survives no failure': '컨트롤러 {0}개의 쿼럼은 장애를 하나도 견디지 못합니다',
  'Run 3 or 5 controllers (controller.quorum.voters, or kafka-metadata-quorum.sh add-controller).':
    '컨트롤러를 3개나 5개 운영하세요(controller.quorum.voters 또는 kafka-metadata-quorum.sh add-controller).',
  'Set broker.rack on every broker to its zone or rack, then reassign the existing partitions.':
    '모든 브로커의 broker.rack을 존이나 랙으로 설정한 뒤 기존 파티션을 재할당하세요.',
  'brokers {0} have no broker.rack, but the others do': '브로커 {0}에만 broker.rack이 없습니다',
  'all brokers are in the rack {0}': '모든 브로커가 랙 {0}에 있습니다',
  'topics that clients create automatically get a single replica':
    '클라이언트가 자동 생성하는 토픽은 레플리카가 하나뿐입니다',
  'Set default.replication.factor=3, or auto.create.topics.enable=false.':
    'default.replication.factor=3 또는 auto.create.topics.enable=false로 설정하세요.',
  'Even out the assignment with kafka-reassign-partitions.sh --throttle. Kafka does not move replicas by itself.':
    'kafka-reassign-partitions.sh --throttle로 할당을 고르게 하세요. Kafka는 레플리카를 스스로 옮기지 않습니다.',
  'broker {0} has {1} replicas, and broker {2} has {3}':
    '레플리카가 브로커 {0}에는 {1}개, 브로커 {2}에는 {3}개 있습니다',
  'broker {0} is the preferred leader of {1} partitions, and broker {2} of {3}':
    '선호 리더인 파티션이 브로커 {0}에는 {1}개, 브로커 {2}에는 {3}개 있습니다',
  '{0} % of the partitions are not led by their preferred leader': '파티션의 {0} %는 선호 리더가 리더가 아닙니다',
  'Run kafka-leader-election.sh --election-type preferred, or set auto.leader.rebalance.enable=true.':
    'kafka-leader-election.sh --election-type preferred를 실행하거나 auto.leader.rebalance.enable=true로 설정하세요.',
  'broker {0} stores {1}, and broker {2} stores {3}': '브로커 {0}에는 {1}, 브로커 {2}에는 {3} 저장되어 있습니다',
  'certificates were not checked: this listener does not use TLS':
    '인증서는 점검하지 않았습니다: 이 리스너는 TLS를 쓰지 않습니다',
  'the log cleaner, threads and file descriptors were checked on {0} of {1} brokers: that needs `exporterPort`':
    '로그 클리너, 스레드, 파일 디스크립터는 브로커 {1}개 중 {0}개에서 점검했습니다: `exporterPort`가 필요합니다',
  'the disks of brokers {0} were not checked: that needs an answer to DescribeLogDirs from Kafka 3.3 or later':
    '브로커 {0}의 디스크는 점검하지 않았습니다: Kafka 3.3 이상의 DescribeLogDirs 응답이 필요합니다',
  'the settings of {0} were not checked: DescribeConfigs was denied or not answered':
    '{0}의 설정은 점검하지 않았습니다: DescribeConfigs가 거부되었거나 응답이 없습니다',
  'the controllers were not checked: {0} is not available': '컨트롤러는 점검하지 않았습니다: {0} 사용 불가',
  'rack placement was not checked: no broker has broker.rack':
    '랙 배치는 점검하지 않았습니다: broker.rack이 설정된 브로커가 없습니다',
  'no topic was checked: this user may describe none':
    '토픽은 점검하지 않았습니다: 이 사용자가 조회할 수 있는 토픽이 없습니다',
  'Raise the replication factor to 3 with kafka-reassign-partitions.sh, on at least 3 brokers, and use min.insync.replicas=2.':
    '브로커 3개 이상에서 kafka-reassign-partitions.sh로 복제 계수를 3으로 올리고 min.insync.replicas=2를 사용하세요.',
  'Start or repair the brokers that hold the missing replicas. An unclean leader election would lose records.':
    '빠진 레플리카가 있는 브로커를 시작하거나 복구하세요. 언클린 리더 선출은 레코드를 유실시킵니다.',
  'partitions of {0} have no leader, and can be neither read nor written':
    '{0}의 파티션에 리더가 없어 읽거나 쓸 수 없습니다',
  'partitions of {0} have too few in-sync replicas for writes with acks=all':
    '{0}의 파티션에 acks=all 쓰기에 필요한 동기화 레플리카가 부족합니다',
  'partitions of {0} have replicas that are out of sync': '{0}의 파티션에 동기화되지 않은 레플리카가 있습니다',
  'the replication factor of {0} is 1: a restart takes partitions offline, and a failed disk loses them':
    '{0}의 복제 계수가 1입니다: 재시작하면 파티션이 오프라인이 되고 디스크가 고장 나면 유실됩니다',
  'min.insync.replicas of {0} is not below the replication factor: writes with acks=all fail whenever one broker is down':
    '{0}의 min.insync.replicas가 복제 계수 이상입니다: 브로커가 하나만 다운되어도 acks=all 쓰기가 실패합니다',
  'Keep min.insync.replicas one below the replication factor, such as 2 with 3 replicas.':
    'min.insync.replicas를 복제 계수보다 하나 작게 유지하세요. 레플리카가 3개면 2입니다.',
  'a write to {0} can be acknowledged with a single copy, even with acks=all':
    '{0}에 대한 쓰기는 acks=all이어도 사본 하나만으로 확인될 수 있습니다',
  'Set min.insync.replicas=2 on these topics.': '이 토픽에 min.insync.replicas=2를 설정하세요.',
  'an out-of-sync replica of {0} may become leader, which loses acknowledged records':
    '{0}의 동기화되지 않은 레플리카가 리더가 되어 확인된 레코드가 유실될 수 있습니다',
  'Set unclean.leader.election.enable=false, unless availability matters more than these records.':
    '이 레코드보다 가용성이 중요하지 않다면 unclean.leader.election.enable=false로 설정하세요.',
  'replicas of {0} share a rack, although another rack is available':
    '다른 랙이 있는데도 {0}의 레플리카가 같은 랙에 있습니다',
  'Spread them over the values of broker.rack with kafka-reassign-partitions.sh.':
    'kafka-reassign-partitions.sh로 서로 다른 broker.rack에 분산하세요.',
  'nothing limits the size of {0}': '{0}의 크기에 제한이 없습니다',
  'Set retention.ms or retention.bytes, unless applications need the whole history; then plan the disks for it.':
    'retention.ms나 retention.bytes를 설정하세요. 애플리케이션에 전체 이력이 필요하다면 그에 맞게 디스크를 계획하세요.',
  'the log cleaner is turned off, so nothing compacts {0}': '로그 클리너가 꺼져 있어 {0}의 컴팩션이 실행되지 않습니다',
  'Set log.cleaner.enable=true on every broker.': '모든 브로커에 log.cleaner.enable=true를 설정하세요.',
  'a partition of {0} is more than 5 times as large as the others on average':
    '{0}의 한 파티션이 나머지 평균의 5배보다 큽니다',
  'Look for a dominant record key, and check the producers’ partitioner.class.':
    '편중된 레코드 키를 찾고 프로듀서의 partitioner.class를 확인하세요.',
  '{0}: replicas on brokers {1}; in sync: {2}': '{0}: 레플리카가 있는 브로커 {1}, 동기화됨: {2}',
  'all affected topics: {0}': '영향받는 모든 토픽: {0}',
  'Extended the retention of a topic that * reads': '*에서 읽는 토픽의 보존 한도 연장',
  'Restored the retention of a topic that * reads': '*에서 읽는 토픽의 보존 한도 복원',
  'only records that every consumer has read expire, as the topic’s owner intended':
    '토픽 소유자의 의도대로 모든 컨슈머가 읽은 레코드만 만료됩니다',
  'Raised the replication throttles of *': '*의 복제 속도 제한 상향',
  'Restored the replication throttles of *': '*의 복제 속도 제한 복원',
};
