export const consumerTexts: Readonly<Record<string, string>> = {
  '{0} records of {1} may be lost: they were deleted before the group committed them, but its client may have read them':
    '{1}의 레코드 {0}개가 유실되었을 수 있습니다. 그룹이 커밋하기 전에 삭제되었지만 클라이언트가 이미 읽었을 수도 있습니다',
  '{0} records of {1} may have been skipped: the offsets moved forward while the group had no members. A job or a mirror commits that way too':
    '{1}의 레코드 {0}개를 건너뛰었을 수 있습니다. 그룹에 멤버가 없는 동안 오프셋이 앞으로 이동했습니다. 작업이나 미러도 이런 방식으로 커밋합니다',
  'Find out what commits under this group id, and whether its output has a gap. Until then, send nothing again: that could duplicate records':
    '이 그룹 ID로 커밋하는 주체와 그 출력에 빠진 구간이 있는지 확인하세요. 레코드가 중복될 수 있으므로 그 전에는 다시 보내지 마세요',
  'The records are still in the topic. If the reset was not intended, read them from there before they expire':
    '레코드는 아직 토픽에 있습니다. 의도한 재설정이 아니라면 만료되기 전에 토픽에서 읽으세요',
  '{0} records of {1} were skipped: the offsets were moved forward while the group had no members':
    '{1}의 레코드 {0}개를 건너뛰었습니다. 그룹에 멤버가 없는 동안 오프셋이 앞으로 옮겨졌습니다',
  '{0} records of {1} are lost: they were deleted before the group committed them':
    '{1}의 레코드 {0}개가 유실되었습니다. 그룹이 커밋하기 전에 삭제되었습니다',
  'At least {0} and up to {2} records of {1} are lost: they were deleted before the group read them':
    '{1}의 레코드가 최소 {0}개, 최대 {2}개 유실되었습니다. 그룹이 읽기 전에 삭제되었습니다',
  '{0} more were deleted uncommitted, but a consumer may have read them: check before sending those again':
    '{0}개가 더 커밋되지 않은 채 삭제되었지만 컨슈머가 이미 읽었을 수 있습니다. 다시 보내기 전에 확인하세요',
  'the offset then jumped over {0} more to the log end; those were skipped unless auto.offset.reset is earliest':
    '이어서 오프셋이 {0}개를 넘어 로그 끝으로 이동했습니다. auto.offset.reset이 earliest가 아니라면 이들도 건너뛴 것입니다',
  '* is stalled, or its input is aborted transactions': '*이(가) 멈췄거나 입력이 중단(abort)된 트랜잭션뿐임',
  'The group commits nothing in {0}, which gets transactions. Its consumers may hang, but aborted transactions look the same: they leave a read_committed consumer nothing to read':
    '그룹이 트랜잭션이 기록되는 {0}에서 아무것도 커밋하지 않습니다. 컨슈머가 멈췄을 수 있지만, 중단(abort)된 트랜잭션도 똑같이 보입니다. 이때 read_committed 컨슈머는 읽을 것이 없습니다',
  'Check whether the producers abort their transactions. If they commit them, check that the consumers run, and what they wait for':
    '프로듀서가 트랜잭션을 중단(abort)하는지 확인하세요. 커밋하고 있다면 컨슈머가 실행 중인지, 무엇을 기다리는지 확인하세요',
  'The topic was deleted and created again. Send the unread records again from their source':
    '토픽이 삭제된 뒤 다시 생성되었습니다. 읽지 않은 레코드를 원본에서 다시 보내세요',
  'Records were deleted long before retention.ms: their timestamps are old or in seconds, or a client deletes records. Correct that client, or set message.timestamp.type=LogAppendTime. Send the deleted records again from their source':
    '레코드가 retention.ms보다 훨씬 일찍 삭제되었습니다. 타임스탬프가 오래되었거나 초 단위이거나, 클라이언트가 레코드를 삭제하고 있습니다. 해당 클라이언트를 고치거나 message.timestamp.type=LogAppendTime을 설정하세요. 삭제된 레코드는 원본에서 다시 보내세요',
  'The forecast {0} for {1} is no longer reported': '{1}에 대한 {0} 예측은 더 이상 보고되지 않습니다',
  'affected partitions: {0}': '영향받은 파티션: {0}',
  'the topic is also compacted, so the count includes superseded records':
    '토픽이 압축도 되므로 이 수에는 대체된 레코드가 포함됩니다',
  'Extend the topic’s retention, and set auto.offset.reset=earliest before the consumers resume, or they skip the rest too. Send the deleted records again from their source':
    '토픽의 보존 기간을 늘리고 컨슈머가 재개하기 전에 auto.offset.reset=earliest를 설정하세요. 그러지 않으면 나머지도 건너뜁니다. 삭제된 레코드는 원본에서 다시 보내세요',
  'Extend the topic’s retention, and send the deleted records again from their source. Skipped records can be read again until they expire':
    '토픽의 보존 기간을 늘리고 삭제된 레코드는 원본에서 다시 보내세요. 건너뛴 레코드는 만료 전까지 다시 읽을 수 있습니다',
  'The oldest of {0} unread records of {1} are past retention, and can be deleted at any moment':
    '{1}의 읽지 않은 레코드 {0}개 중 가장 오래된 것이 보존 한도를 넘어 언제든 삭제될 수 있습니다',
  'The oldest of {0} unread records of {1} expire in about {2}':
    '{1}의 읽지 않은 레코드 {0}개 중 가장 오래된 것이 약 {2} 뒤에 만료됩니다',
  'Extend the topic’s retention until the group has caught up, if the brokers have the disk space':
    '브로커에 디스크 공간이 있다면 그룹이 따라잡을 때까지 토픽의 보존 한도를 늘리세요',
  'The group committed offset {0} in {1}, whose log ends at {2}; it will skip records, and its lag reads 0':
    '그룹이 {1}에 오프셋 {0}을(를) 커밋했지만 로그는 {2}에서 끝납니다. 레코드를 건너뛰게 되며 랙은 0으로 보입니다',
  'Find out whether the log was truncated or recreated, or the offsets came from another cluster. Then stop the group and reset its offsets to the last record that it processed':
    '로그가 잘리거나 다시 생성되었는지, 오프셋이 다른 클러스터에서 왔는지 확인하세요. 그런 다음 그룹을 멈추고 마지막으로 처리한 레코드로 오프셋을 재설정하세요',
  'The group’s offsets moved backwards {0} times in 5 min': '그룹의 오프셋이 5분 동안 {0}번 뒤로 이동했습니다',
  'Look for two applications that commit under this group.id, or one that keeps restarting from an old position':
    '이 group.id로 커밋하는 애플리케이션이 둘인지, 또는 예전 위치에서 계속 재시작하는 것이 있는지 확인하세요',
  'The group’s offsets were rewound by {0} records, in {1} from {2} to {3}; it reads them again':
    '그룹의 오프셋이 레코드 {0}개만큼 되감겨({1}에서 {2}→{3}) 다시 읽고 있습니다',
  'If no replay was planned, look for an offset reset in the consumers’ logs, and check their output for duplicates':
    '계획한 재처리가 아니라면 컨슈머 로그에서 오프셋 재설정을 찾고 출력에 중복이 있는지 확인하세요',
  'The members subscribe to {0}, which the brokers do not list': '멤버가 {0}을(를) 구독하지만 브로커 목록에 없습니다',
  'Correct the name in the consumers, or create the topic. If it exists, check its Describe ACL':
    '컨슈머의 토픽 이름을 고치거나 토픽을 생성하세요. 이미 있다면 Describe ACL을 확인하세요',
  '{0} gets {1} records a second and a typical other partition {2}; its one consumer reads {3}':
    '{0}에는 초당 레코드 {1}개, 다른 파티션에는 보통 {2}개가 들어오며 담당 컨슈머는 {3}개를 읽습니다',
  'Spread the producers’ keys or change their partitioner; more consumers cannot share one partition':
    '프로듀서의 키를 분산하거나 파티셔너를 바꾸세요. 컨슈머를 늘려도 파티션 하나를 나눠 읽을 수 없습니다',
  'Member {0} reads {1} records a second and falls behind, while another keeps up with {2}':
    '멤버 {0}은(는) 초당 레코드 {1}개를 읽으며 뒤처지지만 다른 멤버는 {2}개를 읽으며 따라갑니다',
  'Check that member’s CPU, garbage collection and network, or replace it':
    '그 멤버의 CPU, 가비지 컬렉션, 네트워크를 확인하거나 교체하세요',
  'Member {0} has {1} partitions and falls behind, while another has {2}':
    '멤버 {0}은(는) 파티션 {1}개를 맡아 뒤처지지만 다른 멤버는 {2}개를 맡고 있습니다',
  'Use an assignor that balances across topics, such as the cooperative sticky one':
    'cooperative sticky처럼 토픽 전체에 걸쳐 균형을 맞추는 할당자를 쓰세요',
  'The group falls behind with {0} members for {1} partitions, so {2} members are idle':
    '파티션 {1}개에 멤버가 {0}개여서 {2}개가 노는 채로 그룹이 뒤처집니다',
  'More consumers do not help. Make each faster, or add partitions, which changes where keys go':
    '컨슈머를 늘려도 소용없습니다. 각각을 더 빠르게 하거나 파티션을 추가하세요. 추가하면 키의 배치가 바뀝니다',
  'Check what the consumers wait for; if they are busy, add consumers, up to {0} in all':
    '컨슈머가 무엇을 기다리는지 확인하고, 바쁘다면 총 {0}개까지 늘리세요',
  'Input rose from {0} to {1} records a second, and the group reads {2}':
    '입력이 초당 레코드 {0}개에서 {1}개로 늘었고 그룹은 {2}개를 읽습니다',
  'The group shrank from {0} to {1} members, which read {2} of {3} records a second':
    '그룹의 멤버가 {0}개에서 {1}개로 줄어 초당 레코드 {3}개 중 {2}개를 읽습니다',
  'The group reads {0} of the {1} records that arrive each second. The cause is unknown: the brokers show none':
    '그룹이 초당 들어오는 레코드 {1}개 중 {0}개를 읽습니다. 원인은 알 수 없으며 브로커에는 드러나지 않습니다',
  'before, it kept up with {0} records a second': '이전에는 초당 레코드 {0}개를 따라갔습니다',
  'A transaction has been open on {0} for {1}; read_committed consumers cannot read past it':
    '{0}에서 트랜잭션이 {1} 동안 열려 있어 read_committed 컨슈머가 그 뒤를 읽을 수 없습니다',
  'Producer {0} has kept a transaction open on {1} for {2}; read_committed consumers cannot read past it':
    '프로듀서 {0}이(가) {1}에서 트랜잭션을 {2} 동안 열어 두어 read_committed 컨슈머가 그 뒤를 읽을 수 없습니다',
  'the last stable offset of {0} stays at {1}': '{0}의 마지막 안정 오프셋이 {1}에 머물러 있습니다',
  'Repair or restart the producer, not the consumers. If the transaction outlives its timeout, look it up with the find-hanging command of the transactions tool':
    '컨슈머가 아니라 프로듀서를 고치거나 재시작하세요. 제한 시간이 지나도 트랜잭션이 남아 있으면 트랜잭션 도구의 find-hanging 명령으로 찾으세요',
  'The group stopped reading, and an ACL restricts its access: {0}':
    '그룹이 읽기를 멈췄고 ACL이 접근을 제한합니다: {0}',
  'Look for an authorization error in the consumers’ logs; their principal needs Read on the topic and on the group':
    '컨슈머 로그에서 권한 오류를 찾으세요. 해당 주체에는 토픽과 그룹의 Read 권한이 필요합니다',
  'Raise or remove the quota; more consumers under the same quota do not help':
    '쿼터를 높이거나 제거하세요. 같은 쿼터 아래에서는 컨슈머를 늘려도 소용없습니다',
  'A quota limits client {0} to {1} bytes a second on each broker, which is too little to catch up':
    '쿼터가 클라이언트 {0}을(를) 브로커마다 초당 {1}바이트로 제한하여 따라잡을 수 없습니다',
  'Brokers delay each request of client {0} by {1} ms, because it exceeds its quota':
    '클라이언트 {0}이(가) 쿼터를 초과하여 브로커가 요청마다 {1} ms 지연시킵니다',
  'Topic {0} was deleted and created again {1} ago, and the group has not read it since':
    '토픽 {0}이(가) {1} 전에 삭제 후 다시 생성되었고 그 뒤로 그룹이 읽지 않았습니다',
  'Restart the consumers with auto.offset.reset=earliest, so that they drop their positions in the old topic':
    '이전 토픽의 위치를 버리도록 auto.offset.reset=earliest로 컨슈머를 재시작하세요',
  'The members’ subscriptions differ: {0} of {1} do not subscribe to {2}, where the group is behind':
    '멤버의 구독이 서로 다릅니다. {1}개 중 {0}개가 그룹이 뒤처진 {2}을(를) 구독하지 않습니다',
  'members to check: {0}': '확인할 멤버: {0}',
  'Give all members the same subscription, or each application its own group.id':
    '모든 멤버의 구독을 같게 하거나 애플리케이션마다 별도의 group.id를 쓰세요',
  'Records arrive in {0}, and no consumer of the group is assigned to read them':
    '{0}에 레코드가 들어오지만 그룹의 어느 컨슈머에도 할당되지 않았습니다',
  'If the partitions are new, check metadata.max.age.ms or a job’s partition.discovery.interval.ms, and read them from the earliest offset; otherwise check the assignor':
    '새 파티션이라면 metadata.max.age.ms나 작업의 partition.discovery.interval.ms를 확인하고 가장 이른 오프셋부터 읽으세요. 아니라면 할당자를 확인하세요',
  'Static member {0} ({1}) is gone or hangs, and keeps {2} until its session times out':
    '정적 멤버 {0}({1})이(가) 사라졌거나 멈췄고 세션이 만료될 때까지 {2}을(를) 붙잡고 있습니다',
  'Start it again with the same group.instance.id, or remove it from the group; session.timeout.ms sets the wait':
    '같은 group.instance.id로 다시 시작하거나 그룹에서 제거하세요. 대기 시간은 session.timeout.ms가 정합니다',
  'Member {0} stays in the group and commits nothing in {1}, while the other members do':
    '멤버 {0}이(가) 그룹에 남아 있지만 다른 멤버와 달리 {1}에서 커밋하지 않습니다',
  'Take a thread dump of that member and restart it. If it stops again at offset {0} of {1}, that record is the cause':
    '그 멤버의 스레드 덤프를 뜬 뒤 재시작하세요. {1}의 오프셋 {0}에서 다시 멈추면 그 레코드가 원인입니다',
  '{0} stands at offset {1} while other partitions advance: a record keeps failing, or its consumer hangs':
    '다른 파티션은 진행하는데 {0}은(는) 오프셋 {1}에 멈춰 있습니다. 레코드 처리가 계속 실패하거나 컨슈머가 멈췄습니다',
  '{0} stands at offset {1} while its member {2} reads other partitions: a record keeps failing, or the partition is paused':
    '멤버 {2}이(가) 다른 파티션은 읽는데 {0}은(는) 오프셋 {1}에 멈춰 있습니다. 레코드 처리가 계속 실패하거나 파티션이 일시 중지되었습니다',
  'Look for that offset in the consumer’s log. Repair the handler, or let it send the record to a dead-letter topic':
    '컨슈머 로그에서 그 오프셋을 찾으세요. 핸들러를 고치거나 레코드를 데드 레터 토픽으로 보내게 하세요',
  'members that left: {0}': '떠난 멤버: {0}',
  'Read the logs of the members that left. After a poll timeout, lower max.poll.records or raise max.poll.interval.ms; after a crash, repair its cause':
    '떠난 멤버의 로그를 읽으세요. 폴 시간 초과라면 max.poll.records를 낮추거나 max.poll.interval.ms를 높이고, 비정상 종료라면 그 원인을 고치세요',
  'Members joined and left {0} times in {1}, each after about {2}; every change rebalances the group':
    '{1} 동안 멤버가 {0}번 들어왔다가 약 {2} 만에 떠났고, 그때마다 그룹이 리밸런싱됩니다',
  'The group keeps rebalancing: members dropped out {0} times, about {1} after joining and without a commit. They exceed max.poll.interval.ms, or crash':
    '그룹이 계속 리밸런싱됩니다. 멤버가 참여 후 약 {1} 만에 커밋 없이 {0}번 이탈했습니다. max.poll.interval.ms를 초과하거나 비정상 종료합니다',
  'each attempt starts again at offset {0} of {1}': '매번 {1}의 오프셋 {0}에서 다시 시작합니다',
  'The group has been rebalancing for {0}: the coordinator waits for a member that does not poll':
    '그룹이 {0} 동안 리밸런싱 중입니다. 코디네이터가 폴하지 않는 멤버를 기다립니다',
  'Restart the member that is blocked; otherwise the group waits for its max.poll.interval.ms':
    '막힌 멤버를 재시작하세요. 그러지 않으면 그룹이 그 멤버의 max.poll.interval.ms만큼 기다립니다',
  '{0} records are in {1}': '{1}에 레코드 {0}개가 있습니다',
  'Members left {0} times before the group’s first commit: they crash, or exceed max.poll.interval.ms':
    '그룹의 첫 커밋 전에 멤버가 {0}번 떠났습니다. 비정상 종료하거나 max.poll.interval.ms를 초과합니다',
  'The group appeared {0} ago and has committed nothing while records arrive; it has {1} members':
    '그룹이 {0} 전에 생겼고 레코드가 들어오는데도 커밋하지 않았습니다. 멤버는 {1}개입니다',
  'Read the consumers’ logs. If they keep their offsets elsewhere, add the group to groups.exclude':
    '컨슈머 로그를 읽으세요. 오프셋을 다른 곳에 보관한다면 그룹을 groups.exclude에 추가하세요',
  'Bring back the brokers that hold the replicas; restarting clients does not help':
    '복제본을 가진 브로커를 복구하세요. 클라이언트를 재시작해도 소용없습니다',
  '{0} cannot commit or rebalance, because {1} has no leader or too few in-sync replicas':
    '{1}에 리더가 없거나 동기화된 복제본이 부족하여 {0}이(가) 커밋하거나 리밸런싱할 수 없습니다',
  'No broker leads {0}, so producers cannot write there and {1} cannot read':
    '{0}의 리더 브로커가 없어 프로듀서가 쓸 수 없고 {1}이(가) 읽을 수 없습니다',
  'The in-sync replicas of {0} are below min.insync.replicas, so writes with acks=all are rejected and do not reach {1}':
    '{0}의 동기화된 복제본이 min.insync.replicas보다 적어 acks=all 쓰기가 거부되고 {1}에 전달되지 않습니다',
  'The log of {0} was truncated: at least {1} acknowledged records are lost':
    '{0}의 로그가 잘려 확인 응답된 레코드가 최소 {1}개 유실되었습니다',
  'Look for an unclean leader election or a lost disk, and send the records again from their source':
    '비정상 리더 선출이나 디스크 유실이 있었는지 확인하고 레코드를 원본에서 다시 보내세요',
  'Read the error in the producers’ logs, and check the topic’s max.message.bytes, cleanup.policy and Write ACL. Rejected records must be sent again':
    '프로듀서 로그의 오류를 읽고 토픽의 max.message.bytes, cleanup.policy, Write ACL을 확인하세요. 거부된 레코드는 다시 보내야 합니다',
  'Brokers keep rejecting produce requests for {0}': '브로커가 {0}에 대한 쓰기 요청을 계속 거부합니다',
  'Brokers keep rejecting produce requests with {0}; their metrics do not name the topic':
    '브로커가 쓰기 요청을 {0}(으)로 계속 거부하며 메트릭에는 토픽이 나오지 않습니다',
  'Writes to {0} stopped {1} ago, with this change: {2}': '{1} 전에 다음 변경과 함께 {0}에 대한 쓰기가 멈췄습니다: {2}',
  'lag {0} in {1} of {2} partitions ({3}), for {4}': '파티션 {2}개 중 {1}개({3})에서 {4} 동안 랙 {0}',
  'An open transaction blocks *': '열린 트랜잭션이 *을(를) 막고 있음',
  'An ACL denies * access': 'ACL이 *의 접근을 거부함',
  'A client quota throttles *': '클라이언트 쿼터가 *을(를) 제한함',
  'Members of * keep dropping out before they commit': '*의 멤버가 커밋 전에 계속 이탈함',
  '* has never committed an offset': '*이(가) 오프셋을 커밋한 적 없음',
  '* keeps rebalancing': '*의 리밸런싱이 반복됨',
  '* is stuck in a rebalance': '*의 리밸런싱이 끝나지 않음',
  '* leaves partitions without a consumer': '*에 컨슈머가 없는 파티션이 있음',
  'Members of * subscribe to different topics': '*의 멤버가 서로 다른 토픽을 구독함',
  'A static member of * holds partitions and does not read them': '*의 정적 멤버가 파티션을 잡고 읽지 않음',
  'A member of * hangs': '*의 멤버가 멈춤',
  '* is stuck at one offset of a partition': '*이(가) 파티션의 한 오프셋에서 멈춤',
  'A member of * is slow': '*의 멤버가 느림',
  'The partitions of * are assigned unevenly': '*의 파티션 할당이 고르지 않음',
  'A hot partition overloads *': '핫 파티션으로 * 과부하',
  '* has more members than partitions': '*의 멤버가 파티션보다 많음',
  'The input of * rose above what it reads': '*의 입력이 읽는 양보다 많아짐',
  '* lost members and falls behind': '*의 멤버가 줄어 뒤처짐',
  '* reads more slowly than records arrive': '*이(가) 유입보다 느리게 읽음',
  'The offsets of * moved backwards': '*의 오프셋이 뒤로 이동함',
  'An offset of * is beyond the log end': '*의 오프셋이 로그 끝을 넘음',
  '* subscribes to a topic that does not exist': '*이(가) 없는 토픽을 구독함',
  'A topic of * was deleted and created again': '*의 토픽이 삭제 후 다시 생성됨',
  'Partitions of * have no leader': '*의 파티션에 리더가 없음',
  'Partitions of * have too few in-sync replicas': '*의 파티션에 동기화된 복제본이 부족함',
  'The group coordinator of * is unavailable': '*의 그룹 코디네이터를 사용할 수 없음',
  'At least {0} records of {1} are lost: they were deleted faster than the group read them':
    '{1}의 레코드가 최소 {0}개 유실되었습니다. 그룹이 읽는 속도보다 빠르게 삭제되었습니다',
  'A client quota throttles the writes of *': '클라이언트 쿼터가 *의 쓰기를 제한함',
  'Unless the limit is intended, raise or remove the quota. Producers fail once their buffer is full':
    '의도한 제한이 아니라면 쿼터를 높이거나 제거하세요. 버퍼가 가득 차면 프로듀서가 실패합니다',
  'Writes to {0} fell from {1} to {2} records a second when {3} was limited to {4} bytes a second':
    '{3}에 초당 {4}바이트 제한이 적용되면서 {0}의 쓰기가 초당 레코드 {1}개에서 {2}개로 줄었습니다',
  '* stopped committing right after it began': '*의 커밋이 시작 직후 멈춤',
  'The group’s client assigns itself partitions. It committed only when it began, and records keep arriving':
    '이 그룹의 클라이언트는 파티션을 직접 할당합니다. 시작할 때만 커밋했으며 레코드는 계속 들어오고 있습니다',
  'Check that its job runs and completes checkpoints. To be paged for this group, name it in groups.include; if it was a one-off read, accept this incident':
    '잡이 실행 중이고 체크포인트를 완료하는지 확인하세요. 이 그룹에 대해 호출을 받으려면 groups.include에 이름을 지정하고, 일회성 읽기였다면 이 인시던트를 수용하세요',
  'Brokers reject writes to *': '브로커가 *에 대한 쓰기를 거부함',
  '{0}; its client assigns itself partitions, as a stream job does, and the cause is unknown: check that the job runs and completes checkpoints':
    '{0}; 스트림 작업처럼 클라이언트가 파티션을 직접 할당하며 원인은 알 수 없습니다. 작업이 실행 중이고 체크포인트를 완료하는지 확인하세요',
  '{0}; the cause is unknown, as the brokers show none: check that the consumers run, and what they wait for':
    '{0}; 브로커에 드러나는 것이 없어 원인은 알 수 없습니다. 컨슈머가 실행 중인지, 무엇을 기다리는지 확인하세요',
  '{0}; the group has no members: start its consumers, or accept the incident if the group is retired':
    '{0}; 그룹에 멤버가 없습니다. 컨슈머를 시작하거나, 폐기된 그룹이라면 인시던트를 수용하세요',
};
