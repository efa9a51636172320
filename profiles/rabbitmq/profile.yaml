version: 1
description: RabbitMQ with its Prometheus plugin
queues:
  depth: [rabbitmq_queue_messages_ready, rabbitmq_detailed_queue_messages_ready]
  labels: [queue]
  within: [vhost]
  except: 'amq\.gen-.*|celeryev\..*|.*\.pidbox|(.*[-._])?(dlq|dlx|dead([-._]?letters?)?|failed|errors?|retry|delay(ed)?)([-._]\w+)?'
  enqueued:
    - rabbitmq_queue_exchange_messages_published_total
    - rabbitmq_queue_messages_published_total
    - rabbitmq_detailed_queue_exchange_messages_published_total
    - rabbitmq_detailed_queue_messages_published_total
  dequeued:
    - rabbitmq_queue_messages_acked_total
    - rabbitmq_queue_messages_ack_total
    - rabbitmq_channel_messages_acked_total
    - rabbitmq_detailed_queue_messages_acked_total
    - rabbitmq_detailed_channel_messages_acked_total
  needs: a scrape of /metrics/per-object
recognize:
  images: ['(.*-)?rabbitmq']
  commands: [rabbitmq-server]
  ports: [5672, 15692]
  metrics: [rabbitmq_identity_info, rabbitmq_up]
  logs: ['^\S+ \S+ \[\w+\] <\d+\.\d+\.\d+> .{0,40}(AMQP connection|RabbitMQ|resource limit alarm)']
exporter: { name: the rabbitmq_prometheus plugin, shows: 'queue depths, consumers, and memory and disk alarms' }
holdsData: true
limits:
  # Publishers are blocked there.
  - { resource: memory, kind: cliff, settings: [vm_memory_high_watermark.absolute], files: [/etc/rabbitmq] }
  - { resource: connections, kind: cliff, settings: [connection_max] }
resources:
  - { name: descriptors, used: rabbitmq_process_open_fds, limit: rabbitmq_process_max_fds }
# Sources: "Troubleshooting Guidance" and "Channels" in the RabbitMQ manual, and metrics.md of rabbitmq_prometheus.
conditions:
  - id: rabbitmq-memory-alarm
    title: '* has a memory alarm and blocks publishers'
    begins: ['memory resource limit alarm set']
    ends: ['memory resource limit alarm cleared']
    clientLogs: ['[Bb]locked.{0,60}low on memory']
    metrics:
      - all: [{ from: rabbitmq_alarms_memory_used_watermark, above: 0 }]
      - all: [{ from: rabbitmq_node_mem_alarm, above: 0 }]
    severity: 2
    lasts: 15s
    next: Drain the longest queues, or raise vm_memory_high_watermark or the memory. Restarting publishers does not help.
  - id: rabbitmq-disk-alarm
    title: '* has a disk alarm and blocks publishers'
    begins: ['disk resource limit alarm set']
    ends: ['disk resource limit alarm cleared']
    clientLogs: ['[Bb]locked.{0,60}low on disk']
    metrics:
      - all: [{ from: rabbitmq_alarms_free_disk_space_watermark, above: 0 }]
      - all: [{ from: rabbitmq_node_disk_free_alarm, above: 0 }]
    severity: 2
    lasts: 15s
    futile: [memory]
    next: Free disk space, or correct disk_free_limit. Restarting publishers does not help.
  - id: rabbitmq-connections-exhausted
    title: '* has no connection left'
    heldByClients: true
    logs: ['connection limit \(\d+\) is reached']
    clientLogs: ['connection limit \(\d+\) is reached']
    metrics:
      - all: [{ from: rabbitmq_alarms_file_descriptor_limit, above: 0 }]
    next: Count rabbitmqctl list_connections by host, and restart the client that leaks them, or raise the limit.
  - id: rabbitmq-channels-exhausted
    title: '* has no AMQP channel left'
    logs:
      - 'reached the (negotiated channel_max|maximum allowed user limit)'
      - 'No channels left to allocate'
      - 'channel id space exhausted'
      - 'NoFreeChannels'
      - 'channelMax limit is reached'
    clientLogs:
      - 'reached the (negotiated channel_max|maximum allowed user limit)'
      - 'No channels left to allocate'
      - 'channel id space exhausted'
      - 'NoFreeChannels'
      - 'channelMax limit is reached'
    blames: client
    helps: [rollback, restart]
    next: Restart the client, and make it reuse or close its channels.
  - id: rabbitmq-declaration-conflict
    title: 'A queue or exchange of * is declared in two ways'
    logs: ['inequivalent arg \S+ for (queue|exchange)']
    clientLogs: ['inequivalent arg \S+ for (queue|exchange)']
    blames: client
    helps: [rollback]
    futile: [restart, memory]
    next: Declare it with the arguments that it has, or roll back the release. Deleting a queue loses its messages.
  - id: rabbitmq-queue-missing
    title: 'A queue or exchange of * does not exist'
    logs: ['no (queue|exchange) \S+ in vhost']
    clientLogs: ['no (queue|exchange) \S+ in vhost']
    blames: client
    helps: [rollback, restart]
    next: Correct its name, or declare it again. A client that declares it at start does so when restarted.
  - id: rabbitmq-login-refused
    title: 'Logins or permissions are refused for *'
    logs: ['PLAIN login refused', 'access to (vhost|queue|exchange) .{0,160}refused for user [^:]*$', 'vhost \S+ not found']
    clientLogs: ['ACCESS.REFUSED', 'username or password not allowed', 'no access to this vhost']
    blames: client
    helps: [rollback, restart]
    next: Compare the credentials of the client with the account and its grants. After a rotation, restart the client.
  - id: rabbitmq-ack-timeout
    title: 'A consumer of * lost its channel by acknowledging too late'
    begins: ['delivery acknowledgement on channel \d+ timed out']
    role: explanation
    blames: client
    helps: [restart]
    next: Restart the consumer. Lower its prefetch, or raise consumer_timeout above its longest task.
  - id: rabbitmq-ack-invalid
    title: 'A message of * is acknowledged twice or on the wrong channel'
    begins: ['unknown delivery tag \d']
    role: explanation
    blames: client
    helps: [rollback, restart]
    next: Acknowledge each delivery once, on its own channel. The broker closes the channel otherwise.
  - id: rabbitmq-channel-closed
    title: '* keeps using a closed AMQP channel'
    clientLogs:
      - 'IllegalOperationError: (Channel|Connection) clos'
      - '\bChannel closed("|$)'
      - 'channel/connection is not open'
      - '(Channel|Connection)WrongStateError'
      - '(channel|connection) is already closed due to'
    role: symptom
    blames: client
    helps: [rollback, restart]
    next: Restart the client, and make it open a new connection and channel after a failure.
  - id: rabbitmq-heartbeats-missed
    title: 'Connections of * miss their heartbeats'
    logs: ['missed heartbeats from client']
    clientLogs: ['Error: Heartbeat timeout', 'MissedHeartbeatException', 'Too many heartbeats missed']
    role: symptom
    blames: client
    helps: [rollback]
    next: A long task probably blocks the thread of the connection. Move the work off it, or lengthen the heartbeat.
  - id: rabbitmq-redelivery-loop
    title: '* delivers the same messages again and again'
    metrics:
      - all: [{ from: rabbitmq_global_messages_redelivered_total, rate: true, over: rabbitmq_global_messages_delivered_total, above: 0.5 }]
    role: symptom
    lasts: 1m
    blames: client
    next: Consumers requeue what they cannot process. Read their log; for a poison message, set a delivery limit and a dead-letter exchange.
  - id: rabbitmq-unroutable
    title: '* drops most messages, because no queue is bound for them'
    clientLogs: ['\b312\b.{0,30}NO_ROUTE', 'pika\.exceptions\.UnroutableError']
    metrics:
      - all:
          - { from: rabbitmq_global_messages_unroutable_dropped_total, rate: true, over: rabbitmq_global_messages_received_total, above: 0.9 }
          - { from: rabbitmq_global_messages_received_total, rate: true, above: 0.5 }
    role: symptom
    lasts: 1m
    next: Compare the routing key of the publisher with rabbitmqctl list_bindings.
  - id: rabbitmq-publish-refused
    title: '* refuses published messages'
    logs: ['message nacked', 'pika\.exceptions\.NackError', 'message size \d+ is larger than']
    clientLogs: ['message nacked', 'pika\.exceptions\.NackError', 'message size \d+ is larger than']
    role: symptom
    futile: [restart, memory]
    next: Check max-length and overflow in rabbitmqctl list_policies, and max_message_size.
  - id: rabbitmq-partitioned
    title: 'The cluster of * is partitioned'
    begins: ['inconsistent_database, running_partitioned_network']
    next: Repair the network, choose the side to trust, and restart the nodes of the other side.
  - id: rabbitmq-config-invalid
    title: '* cannot start with its configuration'
    logs: ['failed_to_(prepare|parse)_configuration', 'Cookie file \S+ must be accessible by owner only']
    role: fatal
    futile: [restart, memory]
    next: Correct the setting that the log names, or undo the last change.
  - id: rabbitmq-unreachable
    title: '* cannot connect to its broker'
    clientLogs: ['AMQPConnectionError', 'Cannot connect to amqps?://', 'ECONNREFUSED \S+:567[12]\b', ':567[12]: connect: ']
    role: symptom
    blames: client
    helps: [rollback]
    next: Check the host and port in the settings of the client, and that the server listens there.
  - id: rabbitmq-queue-locked
    title: 'A queue of * is exclusive to another connection'
    logs: ['cannot obtain exclusive access to locked queue']
    clientLogs: ['cannot obtain exclusive access to locked queue']
    blames: client
    helps: [rollback]
    futile: [memory]
    next: Give each replica a queue name of its own, or do not make the queue or its consumer exclusive.
  - id: rabbitmq-peers-missing
    title: '* lacks the nodes that it needs'
    logs: ['timeout_waiting_for_tables']
    futile: [restart, memory]
    next: Bring back the missing nodes, and check the network between them.
  - id: rabbitmq-messages-dropped
    title: '* drops messages that expire or overflow their queue'
    metrics:
      - all: [{ from: rabbitmq_global_messages_dead_lettered_maxlen_total, where: { dead_letter_strategy: disabled }, rate: true, over: rabbitmq_global_messages_received_total, above: 0.2 }]
      - all: [{ from: rabbitmq_global_messages_dead_lettered_expired_total, where: { dead_letter_strategy: disabled }, rate: true, over: rabbitmq_global_messages_received_total, above: 0.2 }]
    role: explanation
    next: Check message-ttl and max-length in rabbitmqctl list_policies, and that the consumers keep up.
commands:
  probes:
    # RabbitMQ's tools cannot publish, so it uses the Erlang client that comes with the server. The tuples are AMQP's methods.
    - name: rabbitmq-message
      purpose: Logs in as a client, publishes a message to a temporary queue, and reads it back.
      creates: An exclusive queue, which goes with its connection. It logs in as RABBITMQ_DEFAULT_USER, or else as guest.
      exec:
        - sh
        - -ec
        - >-
          export ERL_CRASH_DUMP_SECONDS=0 ERL_LIBS="$(dirname "$(readlink -f "$(command -v rabbitmqctl)")")/../plugins"; exec erl +S 1
          -noinput -kernel logger_level none -eval "$0"
        - >-
          Env = fun(Name, Default) -> list_to_binary(os:getenv("RABBITMQ_DEFAULT_" ++ Name, Default)) end,
          try {ok, Local} = amqp_uri:parse("amqp://localhost"),
          Login = setelement(2, setelement(3, Local, Env("PASS", "guest")), Env("USER", "guest")),
          {ok, Connection} = amqp_connection:start(setelement(4, Login, Env("VHOST", "/"))),
          {ok, Channel} = amqp_connection:open_channel(Connection),
          amqp_channel:call(Channel, {'confirm.select', false}),
          {_, Queue, _, _} = amqp_channel:call(Channel, {'queue.declare', 0, <<>>, false, false, true, true, false, []}),
          amqp_channel:cast(Channel, {'basic.publish', 0, <<>>, Queue, false, false},
          {amqp_msg, erlang:make_tuple(15, undefined, [{1, 'P_basic'}]), <<"probe">>}),
          true = amqp_channel:wait_for_confirms(Channel, 15),
          {_, {amqp_msg, _, <<"probe">>}} = amqp_channel:call(Channel, {'basic.get', 0, Queue, true}),
          amqp_connection:close(Connection), halt(0)
          catch _:Why -> io:format("no message went through: ~0P~n", [Why, 8]), halt(1) end.
      timeout: 45s
      every: 1m
      work: requests
  inspections:
    - name: rabbitmq-queues
      purpose: Shows the alarms, and the longest queues of the default virtual host with their consumers.
      exec:
        - sh
        - -ec
        - >-
          rabbitmqctl -q eval "rabbit_alarm:get_alarms()."; rabbitmqctl -s list_queues messages_ready messages_unacknowledged consumers state
          name | sort -rn | head -20 | awk '{print $5 ": " $1 " ready, " $2 " unacknowledged, " $3 " consumers, " $4}'
      timeout: 1m
  gauges:
    - name: rabbitmq-memory
      purpose: Prints the memory in use, and the watermark at which publishers are blocked.
      exec:
        - sh
        - -ec
        - >-
          rabbitmqctl -q eval "{vm_memory_monitor:get_process_memory(), vm_memory_monitor:get_memory_limit()}." | tr -d '{}'
      timeout: 1m
      every: 5m
  repairs:
    # To 60 % of the container's memory, unless it is higher already. It lasts until the next restart.
    - name: rabbitmq-raise-watermark
      purpose: Raises the memory watermark until the next restart, when a memory alarm blocks publishers. Not if a person has lowered it on purpose.
      exec:
        - sh
        - -ec
        - >-
          limit=$(cat /sys/fs/cgroup/memory.max 2>/dev/null || cat /sys/fs/cgroup/memory/memory.limit_in_bytes);
          rabbitmqctl eval "M = vm_memory_monitor,
          M:set_vm_memory_high_watermark({absolute, max(M:get_memory_limit(), trunc(0.6 * min(M:get_total_memory(), $limit)))})."
      advice: ask
      effects: []
      for: [rabbitmq-memory-alarm]
    # It keeps room to page out all memory, and at least 1 GB, so the alarm of a disk that is really full stays.
    - name: rabbitmq-lower-disk-limit
      purpose: Lowers a disk limit that is set too high until the next restart, when a disk alarm blocks publishers.
      exec:
        - rabbitmqctl
        - eval
        - D = rabbit_disk_monitor, D:set_disk_free_limit(min(D:get_disk_free_limit(), max(1000000000, vm_memory_monitor:get_memory_limit()))).
      advice: ask
      effects: []
      for: [rabbitmq-disk-alarm]
tests:
  - { name: a healthy log, logs: [recorded/healthy.log], causes: [] }
  - { name: memory-alarm in its log, logs: [recorded/memory-alarm.log], causes: [rabbitmq-memory-alarm] }
  - { name: memory-alarm in metrics, scrapes: [recorded/memory-alarm.prom], causes: [rabbitmq-memory-alarm] }
  - { name: disk-alarm in its log, logs: [recorded/disk-alarm.log], causes: [rabbitmq-disk-alarm] }
  - { name: disk-alarm in metrics, scrapes: [recorded/disk-alarm.prom], causes: [rabbitmq-disk-alarm] }
  - { name: declaration-conflict in its log, logs: [recorded/declaration-conflict.log], causes: [rabbitmq-declaration-conflict] }
  - { name: declaration-conflict in a client's log, clientLogs: [recorded/declaration-conflict.client.log], causes: [rabbitmq-declaration-conflict] }
  - { name: queue-missing in its log, logs: [recorded/queue-missing.log], causes: [rabbitmq-queue-missing] }
  - { name: queue-missing in a client's log, clientLogs: [recorded/queue-missing.client.log], causes: [rabbitmq-queue-missing] }
  - { name: login-refused in its log, logs: [recorded/login-refused.log], causes: [rabbitmq-login-refused] }
  - { name: login-refused in a client's log, clientLogs: [recorded/login-refused.client.log], causes: [rabbitmq-login-refused] }
  - { name: ack-timeout in its log, logs: [recorded/ack-timeout.log], causes: [rabbitmq-ack-timeout] }
  - { name: ack-timeout in a client's log, clientLogs: [recorded/ack-timeout.client.log], causes: [rabbitmq-ack-timeout] }
  - { name: ack-invalid in its log, logs: [recorded/ack-invalid.log], causes: [rabbitmq-ack-invalid] }
  - { name: ack-invalid in a client's log, clientLogs: [recorded/ack-invalid.client.log], causes: [rabbitmq-ack-invalid] }
  - { name: channel-closed in a client's log, clientLogs: [recorded/channel-closed.client.log], causes: [rabbitmq-channel-closed] }
  - { name: heartbeats-missed in its log, logs: [recorded/heartbeats-missed.log], causes: [rabbitmq-heartbeats-missed] }
  - { name: healthy metrics, scrapes: [recorded/healthy.prom, recorded/healthy.prom], causes: [] }
  - { name: no binding, scrapes: [recorded/unroutable-1.prom, recorded/unroutable-2.prom], causes: [rabbitmq-unroutable] }
  - { name: an alarm ends, logs: [recorded/memory-alarm.log, recorded/memory-cleared.log], causes: [] }
